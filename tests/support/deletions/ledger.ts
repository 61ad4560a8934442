import { roomPrefix } from '../../../src/shared/base/storage-keys.ts';
import type { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import type { Thread } from '../../../src/sim/threads/thread.ts';
import type { VirtualTime } from '../../../src/sim/threads/virtual-time.ts';
import type { ClusterKeys } from '../../../src/tab/net/secret.ts';

export const LOST_WRITE = 'An acknowledged write is lost';
export const LEFT_BEHIND = 'A completed deletion has left';
export const STILL_VISIBLE = 'After a deletion was requested, the next user';
export const STRANDED = 'A deletion has taken the room from another browser';

/** A call of `openCluster` or `createCluster`. Moments are numbers from `Ledger.tick`. */
export interface Opening {
  readonly page: Thread;
  readonly calledAt: number;
  /** The link that the call was given, or an empty string. */
  readonly link: string;
  /** The room, once the call has chosen it. */
  keys?: ClusterKeys;
  chosenAt?: number;
  resolvedAt?: number;
  readyAt?: number;
  isClosed?: boolean;
  /** Whether a view of the room shows entries. */
  showsData?: () => boolean;
  pageEndedAt?: number;
}

export interface Deletion {
  readonly page: Thread;
  /** The secret of the room to delete, or null for a sign-out. */
  readonly secret: string | null;
  readonly requestedAt: number;
  /** The replicas that it was asked to remove. */
  readonly replicas: readonly string[];
  readonly force: boolean;
  /** The secrets of the rooms that no later call may find without a link. */
  hidden: readonly string[];
  /** The secrets of the rooms that an earlier deletion had hidden at the request. */
  readonly alreadyHidden: readonly string[];
  /** The openings whose views must become empty. */
  readonly open: readonly Opening[];
  /** The call has resolved, or thrown `not-handed-over`. */
  isSettled?: true;
  isComplete: boolean;
  /** The hidden rooms of earlier users, which a sign-out leaves to be handed over. */
  inherited?: readonly ClusterKeys[];
}

export interface Write {
  readonly keys: ClusterKeys;
  readonly key: string;
  /** The member of the tab that got the acknowledgement. */
  readonly member: string;
  readonly opening: Opening;
}

/** Records what a browser's tabs ask for, and judges what its storage loses and keeps. */
export class Ledger {
  readonly openings: Opening[] = [];
  readonly #deletions: Deletion[] = [];
  readonly writes: Write[] = [];
  /** What later calls have wrongly found. It is reported last, so that it masks no lost write. */
  readonly leaks: string[] = [];
  /** A replica dates from the start of the worker that creates it. */
  readonly #bornAt = new Map<string, number>();
  readonly #guestOpenings: number[] = [];
  #now = 0;

  constructor(
    private readonly browser: SimBrowser,
    private readonly app: string,
    time: VirtualTime,
  ) {
    const { storage } = browser;
    const platformOf = storage.platformOf.bind(storage);
    storage.platformOf = (thread) => {
      const real = platformOf(thread);
      const startedAt = this.tick();
      const openMember: typeof real.openMember = (identity, isNew, ...rest) => {
        if (isNew) this.#bornAt.set(identity.memberId, startedAt);
        return real.openMember(identity, isNew, ...rest);
      };
      return { ...real, openMember };
    };
    const erase = storage.erase.bind(storage);
    storage.erase = (clusterId) => {
      const erased = storage.replicasOf(clusterId);
      const lost = this.owedWrites.find(({ member }) => erased.includes(member));
      if (lost !== undefined) {
        const since = this.openings.find(({ keys }) => keys?.secret === lost.keys.secret)?.calledAt ?? 0;
        const isNamed = this.#deletions.some((each) => covers(each, lost.keys) && each.requestedAt > since);
        time.fail(
          new Error(`${LOST_WRITE} to ${isNamed ? 'an earlier deletion' : 'the deletion of another room'}.`),
        );
      }
      erase(clusterId);
    };
  }

  tick(): number {
    this.#now += 1;
    return this.#now;
  }

  /** The rooms that any call has chosen. */
  get rooms(): ClusterKeys[] {
    const all = this.openings.flatMap(({ keys }) => keys ?? []);
    return [...new Map(all.map((keys) => [keys.secret, keys])).values()];
  }

  /** The writes for whose room no deletion has been requested since their replica exists and their opening began. */
  get owedWrites(): Write[] {
    return this.writes.filter(({ keys, member, opening }) => {
      const since = Math.max(this.#bornAt.get(member) ?? 0, opening.calledAt);
      return !this.#deletions.some((each) => covers(each, keys) && each.requestedAt > since);
    });
  }

  onAcknowledged(write: Write): void {
    this.writes.push(write);
  }

  onRequested(page: Thread, secret: string | null, force: boolean): Deletion {
    const rooms = this.rooms.filter((keys) => covers({ secret }, keys));
    const replicas = rooms.flatMap(({ clusterId }) => this.browser.storage.replicasOf(clusterId));
    // A tab that is still joining lists its room until it gets the notice.
    const isJoining = ({ keys, link, readyAt, page }: Opening, room: string): boolean =>
      readyAt === undefined &&
      page.isAlive &&
      (keys ? keys.secret === room : link === '' || link.endsWith(room));
    const hidden = this.browser
      .catalogOf(this.app)
      .map((entry) => entry.secret)
      .filter((room) => (secret ?? room) === room && !this.openings.some((each) => isJoining(each, room)));
    const open = this.openings.filter((each) => isOpen(each) && each.keys && covers({ secret }, each.keys));
    const deletion = {
      page,
      secret,
      force,
      requestedAt: this.tick(),
      replicas,
      hidden,
      alreadyHidden: this.#hiddenRooms,
      open,
      isComplete: false,
    };
    this.#deletions.push(deletion);
    return deletion;
  }

  onCompleted(deletion: Deletion): void {
    deletion.isComplete = true;
    deletion.inherited = this.rooms.filter((keys) => this.#isInherited(keys, deletion));
    const { storage } = this.browser;
    const kept = deletion.inherited.flatMap(({ clusterId }) => storage.replicasOf(clusterId));
    const left = deletion.replicas.filter((id) => storage.members.includes(id) && !kept.includes(id));
    if (left.length > 0) throw new Error(`${LEFT_BEHIND} a replica that existed at its request.`);
  }

  onGuestOpening(): void {
    this.#guestOpenings.push(this.tick());
  }

  get #hiddenRooms(): string[] {
    return this.browser
      .catalogOf(this.app)
      .flatMap(({ secret, successor }) => (successor === secret ? secret : []));
  }

  /** Whether the room was hidden, and a user has opened the app between an unfinished sign-out and this one. */
  #isInherited(room: ClusterKeys, { secret, force, requestedAt, alreadyHidden }: Deletion): boolean {
    const isHidden = [...alreadyHidden, ...this.#hiddenRooms].includes(room.secret);
    const openedAt = Math.max(...this.#guestOpenings, ...this.openings.map(({ calledAt }) => calledAt));
    const isUnfinished = (each: Deletion): boolean =>
      each.secret === null && !each.isComplete && each.requestedAt < Math.min(requestedAt, openedAt);
    return secret === null && !force && isHidden && this.#deletions.some(isUnfinished);
  }

  /**
   * Call this when a crash or the app removes keys from `localStorage`. That may lose the calls whose pages have ended
   * before they settled.
   */
  onHintsLost(): void {
    for (const each of this.#deletions) if (!each.isSettled && !each.page.isAlive) each.hidden = [];
  }

  /** Records that a call without a link has found a room. */
  onFound(secret: string, calledAt: number, how: string): void {
    const isReopened = ({ requestedAt }: Deletion): boolean =>
      this.openings.some((each) => each.calledAt > requestedAt && each.link.endsWith(secret));
    const isHiding = (each: Deletion): boolean =>
      each.requestedAt < calledAt && each.hidden.includes(secret) && !isReopened(each);
    if (this.#deletions.some(isHiding)) this.leaks.push(`${STILL_VISIBLE} ${how}.`);
  }

  /** Call this once all tabs are awake and idle. */
  checkViews(): void {
    const openings = this.#deletions.flatMap(({ open }) => open);
    if (openings.some(({ page, showsData }) => page.isAlive && showsData?.() === true))
      this.leaks.push(`${STILL_VISIBLE} sees its data in a view.`);
  }

  wasForced(room: ClusterKeys): boolean {
    return this.#deletions.some((each) => each.force && covers(each, room));
  }

  /** Call this once all tabs are awake and idle. Returns how many deleted rooms it has checked. */
  checkDeletedRooms(): number {
    const { storage, localStorage, selfIds } = this.browser;
    const gone = this.rooms.filter((keys) => this.#deletions.some((each) => this.#isFinal(each, keys)));
    for (const keys of gone) {
      const { clusterId, secret } = keys;
      // Another call has named the room again, and its page has ended. Its record stays until the next opening.
      const completedAt = this.#deletions.findLast((each) => this.#isFinal(each, keys))?.requestedAt ?? 0;
      const isRequested = this.#deletions.some(
        (each) => each.secret === secret && each.requestedAt > completedAt && !each.isComplete,
      );
      const hints = [...localStorage].flatMap(([key, value]) =>
        isRequested && key.startsWith('tabraft/deletions/') ? [] : [key, value],
      );
      const left = {
        'a replica': storage.hasReplica(clusterId),
        'a catalog entry': this.browser
          .catalogOf(this.app)
          .some((entry) => entry.secret === secret && !(isRequested && entry.successor === secret)),
        'an id': selfIds.has(clusterId),
        'a key': hints.some((text) => text.startsWith(roomPrefix(clusterId)) || text.includes(secret)),
        'an open room': this.openings.some((each) => each.keys?.secret === secret && isOpen(each)),
      };
      for (const [what, isLeft] of Object.entries(left))
        if (isLeft) throw new Error(`${LEFT_BEHIND} ${what}.`);
    }
    return gone.length;
  }

  /** Whether nothing of the room may remain after this deletion. */
  #isFinal(deletion: Deletion, room: ClusterKeys): boolean {
    const { requestedAt } = deletion;
    const isLater = ({ calledAt, link, chosenAt = 0, resolvedAt }: Opening): boolean =>
      // A call without a link chooses its room later, when another call may have reopened it.
      calledAt > requestedAt ||
      (deletion.secret !== null && link === '' && chosenAt > requestedAt && resolvedAt !== undefined);
    // A tab that was frozen during the deletion cleans up when it wakes. It cannot do so if it crashes first.
    const isCutOff = ({ calledAt, pageEndedAt = 0, isClosed }: Opening): boolean =>
      pageEndedAt > requestedAt ||
      // Nothing names the room after that, so a later sign-out cannot find what the tab wrote when it woke.
      (isClosed !== true &&
        this.#deletions.some(
          (each) =>
            each.isComplete &&
            covers(each, room) &&
            calledAt < each.requestedAt &&
            each.requestedAt < pageEndedAt,
        ));
    // A call that ended before it reported its room may have chosen any.
    const openings = this.openings.filter(({ keys, resolvedAt, page }) =>
      keys === undefined ? resolvedAt === undefined && !page.isAlive : keys.secret === room.secret,
    );
    return (
      deletion.isComplete &&
      covers(deletion, room) &&
      deletion.inherited?.some(({ secret }) => secret === room.secret) !== true &&
      !openings.some((each) => isLater(each) || isCutOff(each))
    );
  }
}

export function isOpen({ page, resolvedAt, isClosed }: Opening): boolean {
  return page.isAlive && resolvedAt !== undefined && isClosed !== true;
}

function covers({ secret }: Pick<Deletion, 'secret'>, room: ClusterKeys): boolean {
  return secret === null || secret === room.secret;
}
