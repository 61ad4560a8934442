import { hasLog } from '../../../../harness/cluster/algorithms.ts';
import { labelsOf, writeLabel } from '../../../common/entry-label.ts';
import { cellAt } from '../../../model/cells.ts';
import type { Moment } from '../../../playback/moments.ts';
import { pageTime } from '../../../model/page-time.ts';
import type { ClientCall, LiveNode, LiveNodesView } from '../../../model/view.ts';
import { FollowedWrite, type Shown, type DrawnWrite } from '../../findings/followed-write.ts';

/** The minimum gap between writes for slow motion. Viewers could not follow more frequent writes. */
const LEAST_PAUSE_MS = 700;
/** How long after a write's response to wait for the report that contains its entry. */
const REPORT_MS = 600;
/** An entry counts as new only if the previous report is this recent. A longer gap means the page was hidden. */
const MAX_REPORT_AGE_MS = 2500;
/** The cluster counts as under load if more entries than this appear at once. */
const MAX_NEW_ENTRIES = 8;
/** How long the cluster counts as under load after the last burst of entries. */
const LOAD_MS = 1200;

/** Selects the writes to animate in a real cluster: single writes, during which the leader and nodes are stable. */
export class SlowMotion {
  /** The write being animated, or null if there is none. */
  followed: FollowedWrite | null = null;
  /** Whether the stage lags behind the cluster, and so must keep rendering even without new reports. */
  isLagging = false;
  #previous: Moment | null = null;
  #writtenAt = -Infinity;
  #loadedAt = -Infinity;

  constructor(readonly now: () => number = pageTime) {}

  /** Whether slow motion is enabled, which requires a live view of real tabs. */
  get isOn(): boolean {
    return this.#previous !== null;
  }

  get isFollowing(): boolean {
    return this.followed !== null;
  }

  /** True if the logs are growing too fast to animate individual messages. */
  get isUnderLoad(): boolean {
    return this.isOn && this.now() < this.#loadedAt + LOAD_MS;
  }

  stop(): void {
    this.followed = null;
    this.isLagging = false;
    this.#previous = null;
  }

  show(truth: Shown, live: Pick<LiveNodesView, 'entries' | 'events'>): Shown {
    const now = this.now();
    const previous = this.#previous;
    this.#previous = truth.moment;
    if (previous !== null) this.#choose(previous, truth, live, now);
    const shown = this.followed?.show(truth, live.events, now);
    if (this.followed?.isOver(now) === true) this.followed = null;
    // Hide a response until its entry is reported. Otherwise it would flash briefly before the animation starts.
    const isEarly = (call: ClientCall): boolean =>
      isLogged(call) &&
      call.askedAt > this.#writtenAt &&
      call.answer?.outcome === 'ok' &&
      now < call.answer.at + REPORT_MS;
    const { moment, calls } = this.followed === null || shown === undefined ? truth : shown;
    this.isLagging = this.followed !== null || calls.some(isEarly);
    return { moment, calls: calls.map((call) => (isEarly(call) ? { ...call, answer: null } : call)) };
  }

  #choose(
    previous: Moment,
    { moment, calls }: Shown,
    live: Pick<LiveNodesView, 'entries'>,
    now: number,
  ): void {
    const leader = leaderOf(moment);
    if (leader === undefined || rolesOf(previous) !== rolesOf(moment)) {
      this.followed = null;
      return;
    }
    const { term } = leader;
    const known = endOfTerm(previous, term);
    const end = endOfTerm(moment, term);
    const labelOf = labelsOf(live.entries);
    const count = Math.max(0, Math.min(MAX_NEW_ENTRIES + 1, end - known));
    if (known > 0 && count > MAX_NEW_ENTRIES) this.#loadedAt = now;
    const indexes = Array.from({ length: count }, (_, back) => end - back);
    const writes = indexes.filter((index) => labelOf(index, term).kind !== 'internal');
    const [index] = writes;
    if (index === undefined) return;
    const label = labelOf(index, term);
    const isFresh = known > 0 && now - (leaderOf(previous)?.at ?? 0) < MAX_REPORT_AGE_MS;
    const isAlone =
      writes.length === 1 && count <= MAX_NEW_ENTRIES && now - this.#writtenAt >= LEAST_PAUSE_MS;
    const unseen = calls.filter(
      ({ askedAt, answer }) =>
        askedAt > this.#writtenAt && (answer === null || now < answer.at + MAX_REPORT_AGE_MS),
    );
    const write = {
      index,
      term,
      label: label.text,
      leader: leader.memberId,
      call: callOf(label.text, unseen, moment),
    };
    this.followed =
      isFresh && isAlone && label.kind === 'write' ? new FollowedWrite(write, previous, now) : null;
    this.#writtenAt = now;
  }
}

function isLogged({ kind, algorithm }: ClientCall): boolean {
  return kind === 'write' && hasLog(algorithm);
}

/** Finds this page's call that wrote the entry with this label. */
function callOf(label: string, calls: readonly ClientCall[], { members }: Moment): DrawnWrite['call'] {
  const call = calls.findLast(
    (one) => isLogged(one) && one.answer?.outcome !== 'failed' && writeLabel(one.key, one.value) === label,
  );
  const member = members.find(({ name }) => name === call?.at);
  return call === undefined || member === undefined ? null : { askedAt: call.askedAt, member: member.id };
}

function leaderOf({ nodes }: Moment): LiveNode | undefined {
  return nodes.filter(({ role }) => role === 'leader').sort((one, other) => other.term - one.term)[0];
}

/** A fingerprint of the leader and node states. A change ends slow motion, so crashes and elections show at once. */
function rolesOf(moment: Moment): string {
  const leader = leaderOf(moment);
  return JSON.stringify([leader?.memberId, leader?.term, moment.states.map(({ state }) => state)]);
}

/** The highest last index among the logs that end in `term`, or 0 if there is no such log. */
function endOfTerm({ nodes }: Moment, term: number): number {
  const logs = nodes.map(({ detail }) => detail.log);
  return Math.max(0, ...logs.flatMap((log) => (cellAt(log, log.last).term === term ? log.last : [])));
}
