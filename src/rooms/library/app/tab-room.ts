import { STORAGE_KEYS, type TabKey } from '../../../shared/base/storage-keys.ts';
import { badInvitation } from '../../../tab/api/cluster-error.ts';
import type { ParsedOptions } from '../api/options.ts';
import { forgetTakenLink, onLinkOpened, takenLinkWith } from '../api/taken-link.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import { lastSuccessor } from '../../../tab/supervisor/platform.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import { PendingRooms } from '../member/pending-rooms.ts';
import { setCopyFlags } from './copy-flags.ts';
import { DeletionStates } from './deletion-states.ts';
import { isHidden } from './rooms.ts';

const UNKNOWN_ROOM = 'This browser does not have this room. Ask a member for the room’s link.';
const NO_ROOM = 'This browser has no room yet. Ask a member for a link.';
const SIGNED_OUT =
  'A sign-out is unfinished: keep this page open until another member has taken over, or repeat the sign-out with force.';
const ONLY_GUEST = 'This browser is a guest, and this page has no link. Open your link again.';

type RoomRequest = Pick<ParsedOptions<unknown>, 'secret' | 'roomId' | 'create'>;

/**
 * Chooses which room of an app a tab opens, and remembers it across reloads. The tab stores only the room's id, so a
 * deleted room leaves no secret here. The secrets are in the catalog, which is the browser's list of its rooms. The
 * exception is a successor for which the catalog had no space.
 */
export class TabRoom {
  readonly #key: TabKey;
  readonly #secretKey: TabKey;

  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
  ) {
    this.#key = STORAGE_KEYS.tabRoom.key(app);
    this.#secretKey = STORAGE_KEYS.tabSecret.key(app);
  }

  /**
   * Returns the secret of the room to open. The link takes precedence, then `roomId`, then the tab's last room. If this
   * returns null, the caller opens the browser's last room or creates one. Throws for an unknown `roomId`, and if
   * there is no room and none may be created. A guest creates one only if `create` is true, because its user would take
   * the empty room for the host's.
   */
  async choose({ secret, roomId, create }: RoomRequest, isGuest = false): Promise<string | null> {
    const { tabStorage } = this.platform;
    await new PendingRooms(this.platform, this.app).finish();
    if (roomId === undefined) {
      const chosen = secret ?? (await this.#findSecret(tabStorage.getItem(this.#key)));
      const mayCreate: boolean = create ?? !isGuest;
      if (chosen !== null || mayCreate) return chosen;
      return this.#lastOfBrowser(isGuest ? ONLY_GUEST : NO_ROOM);
    }
    if (secret !== null) {
      // `roomId` overrides a link that this tab has already opened, because `takeLink` keeps returning that link after
      // the app switches rooms. If both refer to the same room, use the link's secret, because the catalog may not list
      // the room until the tab has reached a member.
      const isUsed = takenLinkWith(tabStorage, secret)?.isUsed === true;
      if (!isUsed || roomId === (await this.platform.roomIdOf(secret))) return secret;
    }
    const known = await this.#findSecret(roomId);
    if (known === null) throw badInvitation(UNKNOWN_ROOM);
    return known;
  }

  /**
   * Returns the secret of the room to which this tab has moved from the `chosen` one, or else `chosen`. The catalog
   * cannot redirect the old room while another tab can write there, but a reload must not undo the move
   * (docs/decisions/recovery.md).
   */
  async followMoves(chosen: string, { roomId }: RoomRequest): Promise<string> {
    const { tabStorage, usedKeys } = this.platform;
    const from = await this.platform.roomIdOf(chosen);
    // The old room is meant if the user has just opened its link, or if the page asks for it after it has seen the move.
    const taken = roomId === undefined ? takenLinkWith(tabStorage, chosen) : null;
    if (taken === null ? usedKeys.has(this.#moveKey(from)) : taken.isUsed !== true) return chosen;
    const path = new Set([from]);
    for (const each of path) path.add(tabStorage.getItem(this.#moveKey(each)) ?? each);
    let secret = chosen;
    for (const each of [...path].slice(1)) secret = (await this.#findSecret(each)) ?? secret;
    return secret;
  }

  /**
   * Remembers the opened room, and marks its link as used. `asked` is the requested secret, which differs from the
   * opened room's secret if the tab was redirected to a successor.
   */
  async onOpened(keys: ClusterKeys, asked: string | null): Promise<void> {
    const { clusterId, roomId, secret } = keys;
    const { tabStorage } = this.platform;
    tabStorage.setItem(this.#key, roomId);
    tabStorage.removeItem(this.#moveKey(roomId));
    // Tie the stored link to this browser's id for the room in `localStorage`, if there is one. Deleting the room in
    // another tab removes that id, which invalidates the link too.
    if (asked !== null) onLinkOpened(tabStorage, asked, STORAGE_KEYS.selfId.key(clusterId), this.app);
    if (asked !== null && asked !== secret) await this.onMoved(await this.platform.roomIdOf(asked), keys);
  }

  /** Records that an opening of this tab has left the room with the id `from`. The record is written synchronously. */
  async onMoved(from: string, { roomId: to, secret }: ClusterKeys): Promise<void> {
    const { tabStorage, usedKeys } = this.platform;
    if (tabStorage.getItem(this.#key) === from) tabStorage.setItem(this.#key, to);
    tabStorage.removeItem(this.#moveKey(to));
    tabStorage.setItem(this.#moveKey(from), to);
    usedKeys.add(this.#moveKey(from));
    tabStorage.setItem(this.#secretKey, secret);
    await this.#knownSecrets();
  }

  /**
   * Makes this room the default for reloads and new tabs again. Called when the page closes a room that it opened more
   * recently.
   */
  async returnTo({ roomId, secret }: ClusterKeys): Promise<void> {
    this.platform.tabStorage.setItem(this.#key, roomId);
    await this.platform.openCatalog(this.app).rememberKnown(secret);
  }

  /**
   * Clears the Web Storage values that would make a reload open this room or report its data as lost. Called when
   * leaving or deleting the room starts. The catalog is not changed.
   */
  forget(keys: ClusterKeys): void {
    setCopyFlags(this.platform.browserStorage, this.app, keys, false);
    new PendingRooms(this.platform, this.app).remove(keys.secret);
    this.forgetInTab(keys);
  }

  /** Like `forget`, but leaves the values that other tabs share, which may belong to a later use of the room. */
  forgetInTab(keys: ClusterKeys): void {
    const { tabStorage } = this.platform;
    forgetTakenLink(tabStorage, keys.secret);
    // Forget the highest actions version that the tab has seen, because its next room may use a lower one.
    tabStorage.removeItem(STORAGE_KEYS.seenVersion.key(`actions/${this.app}`));
    if (tabStorage.getItem(this.#key) === keys.roomId) tabStorage.removeItem(this.#key);
    if (tabStorage.getItem(this.#secretKey) === keys.secret) tabStorage.removeItem(this.#secretKey);
  }

  /**
   * Forgets the tab's stored link if it points to a predecessor of this room. After `leave`, that link would redirect
   * the tab back here.
   */
  async forgetEarlierLinks({ secret }: ClusterKeys): Promise<void> {
    const known = await this.platform.openCatalog(this.app).list();
    for (const entry of known)
      if (lastSuccessor(known, entry.secret) === secret)
        forgetTakenLink(this.platform.tabStorage, entry.secret);
  }

  #moveKey(roomId: string): TabKey {
    return STORAGE_KEYS.tabMove.key(this.app, roomId);
  }

  /** Returns the secret of the browser's last room, or throws. It waits for a tab that is creating the first room. */
  async #lastOfBrowser(advice: string): Promise<string> {
    const catalog = this.platform.openCatalog(this.app);
    const secret = await catalog.withMostRecent((known) => Promise.resolve(known));
    if (secret !== null) return secret;
    const isUnfinished = (await catalog.list()).some(({ deletion }) => deletion === 'kept');
    throw badInvitation(isUnfinished ? `${advice} ${SIGNED_OUT}` : advice);
  }

  /**
   * Looks up a room's secret in the catalog. Returns null unless exactly one room has the id. Room ids are short enough
   * for an attacker to create a collision, so choosing among several matches would be unsafe.
   *
   * A tab remembers its room's id instead of the secret, so it cannot get stuck trying to rejoin a deleted room.
   */
  async #findSecret(roomId: string | null): Promise<string | null> {
    if (roomId === null) return null;
    const known = await this.#knownSecrets();
    const ids = await Promise.all(known.map((secret) => this.platform.roomIdOf(secret)));
    const [found, other] = known.filter((_, at) => ids[at] === roomId);
    return found === undefined || other !== undefined ? null : found;
  }

  /** Returns the catalog's secrets and the tab's own. Forgets the latter once its room is listed or deleted. */
  async #knownSecrets(): Promise<string[]> {
    const { platform, app } = this;
    const own = platform.tabStorage.getItem(this.#secretKey);
    const known = await platform.openCatalog(app).list();
    const listed = known.map(({ secret }) => secret).filter((secret) => !isHidden(known, secret));
    if (own === null) return listed;
    if (known.every(({ secret }) => secret !== own)) {
      const keys = await platform.deriveKeys(own, app);
      const isDeleted = (await new DeletionStates(platform, app).of(keys)) !== null;
      if (!isDeleted && (await platform.hasReplica(keys.clusterId))) return [...listed, own];
    }
    platform.tabStorage.removeItem(this.#secretKey);
    return listed;
  }
}
