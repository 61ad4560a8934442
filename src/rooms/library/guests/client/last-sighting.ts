import type { BrowserKey } from '../../../../shared/base/storage-keys.ts';
import type { HintStorage } from '../../../../tab/supervisor/platform.ts';
import type { Sighting } from '../protocol/messages.ts';

/** A corrupt token is not sent, because a member disconnects a guest whose `hello` is too long. */
const SENDABLE = /^[\w.-]{1,256}$/;

/** Stores the latest `Sighting` that any tab of this browser has received, to present it to the next member. */
export class LastSighting {
  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    private readonly key: BrowserKey,
  ) {}

  get token(): string | undefined {
    // Releases up to 1.0.0 stored other ids after the token.
    const [token = ''] = this.storage.getItem(this.key)?.split(' ') ?? [];
    return SENDABLE.test(token) ? token : undefined;
  }

  save({ token }: Sighting): void {
    this.storage.setItem(this.key, token);
  }
}
