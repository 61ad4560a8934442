import { INSPECTION, type MemberInspection } from '../../../../src/rooms/library/inspect.ts';
import type { AppHandle } from '../../../../src/rooms/library/member/app-handle.ts';
import { ClusterError, type Advice, type Cluster } from '../../../../src/rooms/library/index.ts';
import type { DayRoom, Visit } from '../days/room.ts';
import { keysOf } from '../days/shown.ts';
import type { Owner } from './owner.ts';
import { describePage, statusOf, type OpenPage, type Site } from './site.ts';
import { loseHints, SaveFault } from './storage-faults.ts';

/** The call that an app's banner button makes for each kind of advice. */
const CALLS: Partial<Record<Advice, (cluster: Cluster) => Promise<void>>> = {
  'start-anew': (cluster) => cluster.startAnew(),
  'join-other-side': (cluster) => cluster.joinOtherSide(),
  'drop-writes': (cluster) => cluster.joinOtherSide({ dropWrites: true }),
  'dismiss-fork': (cluster) => cluster.dismissFork(),
};
const CALL_MS = 400_000;
/** The interval at which a restored room probes for its original. Connecting takes additional time. */
const PROBE_MS = 5000;
/** How long a user takes from reading the banner to the click. */
const HESITATIONS_MS = [0, 0, 0, 1000, 4000];

export const HABITS = ['clicked twice', 'closed halfway', 'keeper restarted at the click'] as const;

export interface AdvisedStep {
  readonly page: OpenPage;
  readonly advice: Advice;
  readonly take: () => Promise<void>;
}

interface BeforeClick {
  readonly invitation: string;
  readonly at: number;
  /** True if an open tab of the room is listening for guests, which is how a restored room finds it. */
  readonly hasListener: boolean;
  /** The other rooms that lack writes of the tab's browser, and have none of their own. */
  readonly behind: readonly string[];
}

/** The users, who know only their status, and do what its advice says. */
export class Users {
  /**
   * The number of extra steps that users are allowed. A browser that loses its stored hints forgets a refused join,
   * and may be advised to try it again. A step that a crash or a closed tab interrupts must be repeated too.
   */
  repeatedSteps = 0;
  /** The invitations of all clusters that any tab has been in. */
  readonly #known = new Set<string>();

  constructor(
    private readonly room: DayRoom,
    private readonly site: Site,
    private readonly owner: Owner,
  ) {}

  /** The steps that the users of the open tabs are currently advised to take. */
  get steps(): AdvisedStep[] {
    return this.site.pages.flatMap((page) => {
      const { advice, message } = statusOf(page);
      this.room.referee.check(
        (advice === null) === (message === null) ||
          ('cluster' in page && page.cluster.status.phase === 'closed'),
        'status',
        `${page.name} has the advice ${advice} and the message ${message}`,
      );
      const take = advice && this.#stepFor(page, advice);
      return take ? { page, advice, take } : [];
    });
  }

  /** Has one user follow their advice. Returns false if no tab has any advice except to wait within `limitMs`. */
  async obeyOnce(limitMs: number): Promise<boolean> {
    const { room } = this;
    await room.until(() => this.steps.length > 0, limitMs);
    const { steps } = this;
    if (steps.length === 0) return false;
    const { page, advice, take } = room.pick(steps);
    room.referee.note(`advice ${advice}`, describePage(page));
    await this.site.holdings.check();
    await take();
    await this.site.holdings.check();
    if (room.chance(0.15)) {
      loseHints(room);
      this.repeatedSteps += room.present.length;
    }
    return true;
  }

  readonly #isKeeper = (page: OpenPage): boolean =>
    'person' in page && this.room.keepers.includes(page.person);

  #stepFor(page: OpenPage, advice: Advice): (() => Promise<void>) | null {
    const call = CALLS[advice];
    if (call !== undefined) {
      // Nobody clicks in an unattended keeper, so leave `dismiss-fork` to an ordinary member, which must be able to
      // clear the keeper's report too. Its owner performs the other calls.
      const isLeftAlone =
        advice === 'dismiss-fork' && this.#isKeeper(page) && !this.room.visits.every(this.#isKeeper);
      return 'cluster' in page && !isLeftAlone ? () => this.#click(page, advice, call) : null;
    }
    if (advice === 'ask-owner') return this.owner.stepFor(page);
    if (advice === 'reload') return () => this.site.reload(page);
    // The other messages ask the user to check the network, which only fault injection controls here.
    const closesTabs = statusOf(page).message?.includes('Close all tabs') === true;
    return advice === 'follow-message' && closesTabs ? () => this.site.reopen(page) : null;
  }

  async #click(visit: Visit, advice: Advice, call: (cluster: Cluster) => Promise<void>): Promise<void> {
    const { room } = this;
    const { name, cluster } = visit;
    for (const each of room.visits) this.#known.add(each.cluster.invitation);
    if (advice === 'drop-writes') await this.#checkDrop(visit);
    // Hesitate, so that the status may change before the click.
    await room.sleep(room.pick(HESITATIONS_MS));
    const restarting = await this.#maybeRestartKeeper(visit, advice === 'dismiss-fork' ? 0.7 : 0.2);
    const before = { invitation: cluster.invitation, message: cluster.status.message, at: room.now };
    const isListening = (other: Visit): boolean =>
      other.cluster.invitation === before.invitation &&
      other.cluster.status.phase === 'no-quorum' &&
      this.site.isOpenSince(other, before.at - PROBE_MS - 10 * room.roundTripMs);
    const hasListener = room.visits.some(isListening);
    const destination = destinationOf(cluster);
    const behind = advice === 'start-anew' ? await this.#roomsBehind(visit) : [];
    const kept = advice === 'drop-writes' ? [] : await this.#keysOf(visit);
    const fault = new SaveFault(room, visit);
    const clicks: Promise<unknown>[] = [room.settle(call(cluster), CALL_MS)];
    if (room.chance(0.25)) {
      room.referee.note('clicked twice', name);
      const again = (): unknown => room.visits.includes(visit) && room.settle(call(cluster), CALL_MS);
      clicks.push(room.sleep(room.pick([0, 200, 2000])).then(again));
    }
    const cutMs = room.chance(0.15)
      ? room.draw([0, room.pick([300, 1000 + 10 * room.roundTripMs])])
      : CALL_MS;
    const isCut = await Promise.race([
      Promise.all(clicks).then(() => false),
      room.sleep(cutMs).then(() => true),
      fault.crashed.then(() => true),
    ]);
    fault.heal();
    const hasCrashed = !room.visits.includes(visit);
    // Excuse the loss: the user agreed to drop the writes, and the disk had no room for a rollback.
    if (fault.wasDiskFull && advice === 'drop-writes') this.site.holdings.forgive();
    room.referee.check(
      !isCut || hasCrashed || cutMs < CALL_MS,
      'settles',
      `${name} waits for the call of ${advice}`,
    );
    this.#checkCreation(visit, advice, { ...before, hasListener, behind });
    if (isCut) {
      room.referee.note('closed halfway', name);
      this.repeatedSteps += 1;
      if (!hasCrashed) room.close(visit, room.chance(0.5));
      await this.site.open(visit.person, visit.tab);
    } else {
      const { status, invitation } = cluster;
      const isSame =
        status.advice === advice && status.message === before.message && invitation === before.invitation;
      const isFresh =
        !isSame || destinationOf(cluster) !== destination || this.#hasNewThirdRoom(visit, before);
      room.referee.check(isFresh, 'freshAdvice', `${name} has followed ${advice}, and gets it again`);
      const keys = await this.#keysOf(visit);
      const lost = keys === null ? [] : (kept ?? []).filter((key) => !keys.includes(key));
      room.referee.check(
        lost.length === 0,
        'keepsWrites',
        `following ${advice} made ${name} lose ${lost.join(', ')}`,
      );
    }
    await restarting?.();
  }

  /**
   * Whether another room became available during the call. If so, repeated advice is valid, because it may refer to
   * that room. All rooms are new to a tab that has only just opened.
   */
  #hasNewThirdRoom(visit: Visit, { invitation, at }: Pick<BeforeClick, 'invitation' | 'at'>): boolean {
    const { room, site } = this;
    const knownSince = at - 2000 - 10 * room.roundTripMs;
    const earlier = site.isOpenSince(visit, knownSince) ? site.answeringSince(knownSince) : [];
    const others = new Set(site.answeringSince(room.now).filter((other) => other !== invitation));
    return others.size > 1 && [...others].some((other) => !earlier.includes(other));
  }

  async #roomsBehind({ cluster, person }: Visit): Promise<string[]> {
    const { holdings } = this.site;
    const own = await holdings.keysIn(cluster.invitation, [person]);
    const behind: string[] = [];
    for (const other of this.#known) {
      const open = this.room.present.filter(({ visits }) =>
        visits.some((visit) => visit.cluster.invitation === other),
      );
      const keys = await holdings.keysIn(other, open);
      if (open.length > 0 && keys.size < own.size && [...keys].every((key) => own.has(key)))
        behind.push(other);
    }
    return behind;
  }

  /**
   * Checks that `drop-writes` is advised only if some other room is not merely behind this one. Skipped after a browser
   * was copied, because both sides can then have the same link. The `copies` scenario checks such forks.
   */
  async #checkDrop(visit: Visit): Promise<void> {
    const { name, cluster } = visit;
    const others = [...this.#known].filter((other) => other !== cluster.invitation);
    if (this.site.hasCopies) return;
    const behind = await this.#roomsBehind(visit);
    this.room.referee.check(
      others.some((other) => !behind.includes(other)),
      'needlessDrop',
      `only the side of ${name} has writes`,
    );
  }

  /**
   * Stops the other keepers with probability `share`. Returns a function that restarts them, or null if none was
   * stopped.
   */
  async #maybeRestartKeeper({ person }: Visit, share: number): Promise<(() => Promise<void>) | null> {
    const { room, site } = this;
    const keepers = room.keepers.filter((keeper) => keeper !== person && keeper.visits.length > 0);
    if (keepers.length === 0 || !room.chance(share)) return null;
    room.referee.note('keeper restarted at the click');
    site.depart(keepers);
    await room.sleep(1000);
    return () => site.arrive(keepers);
  }

  #checkCreation({ name, cluster }: Visit, advice: Advice, before: BeforeClick): void {
    const { room, site } = this;
    const { invitation } = cluster;
    if (this.#known.has(invitation)) return;
    room.referee.note('founded', name);
    const isRestored = site.restored.has(before.invitation);
    if (isRestored) site.restored.add(invitation);
    // A restored room and its original meet only if the restored one has a quorum, and the other one listens for guests.
    const canKnow = (other: string): boolean =>
      site.restored.has(other) === isRestored || (!isRestored && before.hasListener);
    const answering = site
      .answeringSince(before.at - 2000 - 10 * room.roundTripMs)
      .filter((other) => other !== invitation && canKnow(other) && !before.behind.includes(other));
    const isCutOff = cluster.status.signaling === 'lost';
    room.referee.check(
      advice === 'start-anew',
      'noThirdRoom',
      `following ${advice} made ${name} create a room`,
    );
    room.referee.check(
      answering.length === 0 || isCutOff,
      'noThirdRoom',
      `${name} creates a room while another one is open`,
    );
  }

  /** The acknowledged keys of the tab's replica. Null: it has no replica to read. */
  async #keysOf({ cluster }: Visit): Promise<string[] | null> {
    const { room } = this;
    const read = await room.settle(cluster.entries({}, { consistency: 'local', timeoutMs: 1000 }), CALL_MS);
    if (read === null || read instanceof ClusterError) return null;
    return keysOf(read.value).filter((key) => room.acknowledged.has(key));
  }
}

/** The secret of the room to which the tab's advice refers. */
function destinationOf(cluster: Cluster): string | undefined {
  const { runs } = Reflect.get(cluster, INSPECTION) as MemberInspection<object>;
  const own = runs.all[0] as AppHandle | undefined;
  return own?.destination?.secret;
}
