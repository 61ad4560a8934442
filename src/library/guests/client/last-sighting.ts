import type { BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';
import type { RoomProblem, Sighting, Welcome } from '../protocol/messages.ts';

/** A corrupt token is not sent, because a member disconnects a guest whose `hello` is too long. */
const SENDABLE = /^[\w.-]{1,256}$/;

/** Stores the latest `Sighting` that any tab of this browser has received, to present it to the next member. */
export class LastSighting {
  /** True if the serving member is too old to examine sightings, and the stored one shows that its room was replaced. */
  #isRoomReplaced = false;

  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    private readonly key: BrowserKey,
  ) {}

  get token(): string | undefined {
    const { token } = this.#read();
    return SENDABLE.test(token) ? token : undefined;
  }

  save({ token, replaced }: Sighting): void {
    this.storage.setItem(this.key, [token, ...replaced].join(' '));
  }

  onWelcome({ sighting, history }: Welcome): void {
    this.#isRoomReplaced = sighting === undefined && this.#read().replaced.includes(history);
    if (sighting !== undefined) this.save(sighting);
  }

  /** Takes the problems that the serving member reports, and adds the fork if only this guest knows of it. */
  onProblems(reported: readonly RoomProblem[]): readonly RoomProblem[] {
    if (!this.#isRoomReplaced) return reported;
    if (!reported.includes('forked')) return [...reported, 'forked'];
    // The members have found the fork, so the warning ends when they resolve or dismiss it.
    this.#isRoomReplaced = false;
    this.storage.removeItem(this.key);
    return reported;
  }

  #read(): Sighting {
    const [token = '', ...replaced] = this.storage.getItem(this.key)?.split(' ') ?? [];
    return { token, replaced };
  }
}
