import { badInvitation } from '../api/cluster-error.ts';
import type { ParsedOptions } from '../api/options.ts';
import { forgetTakenLink, onLinkOpened, takenLinkWith } from '../api/taken-link.ts';
import { selfKeyOf } from '../member/identity.ts';
import type { ClusterKeys } from '../net/secret.ts';
import { versionKeyOf } from '../status/remedy.ts';
import type { Platform } from '../supervisor/platform.ts';
import { setCopyFlags } from './copy-flags.ts';

const UNKNOWN_ROOM =
  'This browser does not have this room. Ask somebody who has it for its link, and open that.';

type RoomRequest = Pick<ParsedOptions<unknown>, 'secret' | 'roomId'>;

/** Which room of an app a tab opens. The tab remembers only the room's id, so a deleted room leaves no secret here. */
export class TabRoom {
  readonly #key: string;

  constructor(
    private readonly platform: Platform,
    private readonly app: string,
  ) {
    this.#key = `tabraft/room/${app}`;
  }

  /** Returns the room's secret. Null: the browser's last room, or else a new one. Throws for an unknown `roomId`. */
  async choose({ secret, roomId }: RoomRequest): Promise<string | null> {
    const { tabStorage } = this.platform;
    if (roomId === undefined) return secret ?? this.#findSecret(tabStorage.getItem(this.#key));
    if (secret !== null) {
      // `takeLink` returns its link again and again, also after the tab has moved on to another room.
      const isUsed = takenLinkWith(tabStorage, secret)?.isUsed === true;
      if (!isUsed || roomId === (await this.platform.roomIdOf(secret))) return secret;
    }
    const known = await this.#findSecret(roomId);
    if (known === null) throw badInvitation(UNKNOWN_ROOM);
    return known;
  }

  /** `asked` is the secret with which the room was opened. It may be a predecessor's. */
  onOpened({ clusterId, roomId }: ClusterKeys, asked: string | null): void {
    const { tabStorage } = this.platform;
    tabStorage.setItem(this.#key, roomId);
    if (asked !== null) onLinkOpened(tabStorage, asked, selfKeyOf(clusterId));
  }

  /** The browser has left or deleted the room. */
  forget(keys: ClusterKeys): void {
    const { tabStorage, browserStorage } = this.platform;
    setCopyFlags(browserStorage, this.app, keys, false);
    forgetTakenLink(tabStorage, keys.secret);
    tabStorage.removeItem(versionKeyOf(`actions/${this.app}`));
    if (tabStorage.getItem(this.#key) === keys.roomId) tabStorage.removeItem(this.#key);
  }

  /** An id is so short that a link can be made to match it. Then neither room counts. */
  async #findSecret(roomId: string | null): Promise<string | null> {
    if (roomId === null) return null;
    const known = await this.platform.openCatalog(this.app).list();
    const ids = await Promise.all(known.map(({ secret }) => this.platform.roomIdOf(secret)));
    const [found, other] = known.filter((_, at) => ids[at] === roomId);
    return found === undefined || other !== undefined ? null : found.secret;
  }
}
