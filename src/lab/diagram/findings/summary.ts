import { hasLeader, hasLog, isBuiltIn } from '../../../harness/cluster/algorithms.ts';
import type { Algorithm, FaultRule } from '../../model/api.ts';
import { isolationRules } from '../../common/action.ts';
import { cellAt } from '../../model/cells.ts';
import type { LiveNode } from '../../model/view.ts';
import { leadersAmong } from '../../playback/members.ts';
import type { Figure } from '../layout/places.ts';
import type { DrawnLink } from '../layout/links.ts';
import { faultOf, passes } from './link-faults.ts';
import type { BrokenLink, Damage, Lead, Outlook, SilentMajority } from '../../model/findings.ts';

export interface Summary {
  readonly damage: Damage;
  readonly lead: Lead;
  readonly outlook: Outlook;
  /** The running members without a vote. */
  readonly learners: readonly string[];
  /** The unreachable voters, if they prevent the page from knowing the cluster's status. Otherwise null. */
  readonly awaited: SilentMajority | null;
}

interface Cluster {
  readonly figures: readonly Figure[];
  readonly links: readonly DrawnLink[];
  readonly rules: readonly FaultRule[];
  readonly algorithm: Algorithm;
  readonly seats: number;
}

/** The request and response types of each exchange. */
const EXCHANGES = {
  raft: ['appendRequest', 'appendResponse'],
  abd: ['registerStore', 'registerStoreResponse'],
  heartbeat: ['heartbeat', 'heartbeatResponse'],
  election: ['voteRequest', 'voteResponse'],
} as const;

/** Derives the facts for the stage's summary sentence from the members' reports and the fault rules. */
export function summaryOf(cluster: Cluster): Summary {
  const running = cluster.figures.filter(({ state }) => state === 'running');
  const outlook = outlookOf(cluster, running);
  return {
    damage: damageOf(cluster, running),
    lead: leadOf(cluster, running, outlook),
    outlook,
    learners: running.flatMap(({ name, kind }) => (kind === 'learner' ? name : [])),
    awaited: isBuiltIn(cluster.algorithm) ? silentMajorityOf(cluster) : null,
  };
}

function silentMajorityOf({ figures }: Cluster): SilentMajority | null {
  const voters = figures.filter(({ kind }) => kind === 'voter');
  const names = voters.flatMap(({ name, state }) => (state === 'gone' || state === 'asleep' ? name : []));
  const majority = Math.floor(voters.length / 2) + 1;
  return names.length < majority ? null : { names, needed: majority - (voters.length - names.length) };
}

function damageOf({ figures, links, rules }: Cluster, running: readonly Figure[]): Damage {
  const namesIn = (...states: Figure['state'][]): string[] =>
    figures.flatMap(({ name, state }) => (states.includes(state) ? name : []));
  const present = links.filter(({ state }) => state !== 'absent');
  const isCutOff = ({ name }: Figure): boolean => {
    const own = present.filter(({ ends }) => ends.includes(name));
    // A single cut link could be blamed on either end, so require two unless the member was explicitly isolated.
    const least = isolationRules(rules, name).length > 0 ? 1 : 2;
    return own.length >= least && own.every(({ state }) => state === 'cut');
  };
  const cutOff = running.filter(isCutOff).map(({ name }) => name);
  return {
    crashed: namesIn('stopped'),
    paused: namesIn('paused'),
    silent: namesIn('gone', 'asleep'),
    cutOff,
    links: present
      .filter(({ state, ends }) => state !== 'open' && !ends.some((end) => cutOff.includes(end)))
      .map(({ ends }) => brokenLink(rules, ends)),
  };
}

function brokenLink(rules: readonly FaultRule[], ends: DrawnLink['ends']): BrokenLink {
  const [one, other] = ends;
  const there = faultOf(rules, one, other)?.kind;
  return { ends, fault: there !== undefined && there === faultOf(rules, other, one)?.kind ? there : 'mixed' };
}

function leadOf({ figures, algorithm }: Cluster, running: readonly Figure[], outlook: Outlook): Lead {
  if (!isBuiltIn(algorithm)) return { kind: 'unknown' };
  if (!hasLeader(algorithm)) return { kind: 'not-needed' };
  const leaders = leadersAmong(running).map(({ name }) => name);
  const [first] = leaders;
  const isStranded = leaders.length === 1 && (outlook.kind === 'electable' || outlook.kind === 'no-majority');
  if (first !== undefined && isStranded) return { kind: 'stranded', name: first };
  if (first !== undefined)
    return figures.length === 1 ? { kind: 'alone', name: first } : { kind: 'leaders', names: leaders };
  const names = running.flatMap(({ name, role }) => (role === 'candidate' ? name : []));
  return names.length === 0 ? { kind: 'nobody' } : { kind: 'candidates', names };
}

/** The running voters that answer this member in an exchange, including the member itself. */
function reachedBy({ figures, rules }: Cluster, one: Figure, exchange: keyof typeof EXCHANGES): Figure[] {
  const [request, response] = EXCHANGES[exchange];
  const answers = ({ name }: Figure): boolean =>
    passes(rules, one.name, name, request) && passes(rules, name, one.name, response);
  const awake = figures.filter(({ kind, state }) => kind === 'voter' && state === 'running');
  return awake.filter((other) => other === one || answers(other));
}

/** Excludes members in a later term, because they reject this leader. */
function followersOf(cluster: Cluster, leader: Figure, exchange: keyof typeof EXCHANGES): Figure[] {
  const term = leader.live?.term ?? Infinity;
  return reachedBy(cluster, leader, exchange).filter(({ live }) => (live?.term ?? 0) <= term);
}

/** Whether a majority answers a leader's heartbeats. That leader keeps its role, even if its entries are dropped. */
export function isLeaderHeard(cluster: Cluster): boolean {
  const { figures } = cluster;
  const voters = figures.filter(({ kind }) => kind === 'voter').length;
  const leaders = leadersAmong(figures.filter(({ state }) => state === 'running'));
  return leaders.some((one) => 2 * followersOf(cluster, one, 'heartbeat').length > voters);
}

function outlookOf(cluster: Cluster, running: readonly Figure[]): Outlook {
  const { figures, algorithm, seats } = cluster;
  const voters = figures.filter(({ kind }) => kind === 'voter').length;
  const needed = Math.floor(voters / 2) + 1;
  const awake = running.filter(({ kind }) => kind === 'voter');
  if (!isBuiltIn(algorithm)) return { kind: 'running', running: awake.length, voters };
  const groups = hasLeader(algorithm)
    ? leadersAmong(running).map((one) => followersOf(cluster, one, algorithm))
    : awake.map((one) => reachedBy(cluster, one, algorithm));
  const able = Math.max(0, ...groups.map(({ length }) => length));
  if (able < needed) {
    // Followers that receive heartbeats do not start an election, even if they receive no entries.
    const isHeard = isLeaderHeard(cluster);
    const canElect =
      hasLeader(algorithm) &&
      !isHeard &&
      awake.some((one) => reachedBy(cluster, one, 'election').length >= needed);
    return canElect ? { kind: 'electable' } : { kind: 'no-majority', needed, voters };
  }
  if (voters === 1 && seats > figures.length) return { kind: 'few-tabs', seats, members: figures.length };
  if (able < voters || !hasLog(algorithm)) return { kind: 'majority', able, voters };
  return agreementOf(figures);
}

function agreementOf(figures: readonly Figure[]): Outlook {
  const reports = figures.flatMap(({ live, state }) => (live !== null && state === 'running' ? live : []));
  const [first] = reports;
  if (first === undefined || reports.length < figures.length) return { kind: 'writable' };
  if (reports.some((other) => progressOf(other) !== progressOf(first))) return { kind: 'catching-up' };
  const copies = reports.flatMap(({ detail }) => detail.copy ?? []);
  const differs = copies.some((one) =>
    copies.some(({ key, value }) => key === one.key && value !== one.value),
  );
  return differs ? { kind: 'differ' } : { kind: 'agree', members: figures.length };
}

function progressOf({ detail: { log } }: LiveNode): string {
  // Include the last term only if some entries are unapplied. Applied entries are committed, so their index alone
  // identifies them, and the term is unknown if the log ends in a snapshot.
  return String([log.last, log.appliedIndex, log.appliedIndex < log.last && cellAt(log, log.last).term]);
}
