import type { FaultRule, LogEntryView, MemberStatus } from '../../../../src/lab/model/api.ts';
import type { Moment } from '../../../../src/lab/playback/moments.ts';
import { figuresOf, placesOf } from '../../../../src/lab/diagram/layout/places.ts';
import { drawnLinks } from '../../../../src/lab/diagram/layout/links.ts';
import type { LogSummary, NodeDetail } from '../../../../src/lab/node/contract.ts';
import type { LiveNode, ShownNodeState } from '../../../../src/lab/model/view.ts';

export const ROOM = { width: 56, height: 25 };

export function logOf(last: number, change: Partial<LogSummary> = {}): LogSummary {
  const { commitIndex = last } = change;
  const terms = [[1, 2]] as const;
  return {
    first: 1,
    last,
    snapshotIndex: 0,
    commitIndex,
    appliedIndex: commitIndex,
    durableIndex: last,
    terms,
    ...change,
  };
}

export function written(index: number, key: string, val: string, term = 2): LogEntryView {
  return { index, term, kind: 'transaction', data: [{ op: 'SET', key, val }] };
}

export function noOp(index: number, term = 2): LogEntryView {
  return { index, term, kind: 'noop', data: null };
}

export interface Member extends Partial<Pick<LiveNode, 'role' | 'term' | 'at'>>, Partial<NodeDetail> {
  readonly state?: ShownNodeState;
  readonly kind?: MemberStatus['kind'];
}

/** A moment in which each member's id is its name. By default, a member is a running follower of term 2. */
export function momentWith(members: Record<string, Member>, rules: FaultRule[] = []): Moment {
  const all = Object.entries(members);
  return {
    at: 0,
    rules,
    leader: all.find(([, { role }]) => role === 'leader')?.[0] ?? null,
    members: all.map(([name, { kind = 'voter' }]) => ({ id: name, name, kind, reachable: true })),
    states: all.map(([name, { state = 'running' }]) => ({ name, state })),
    nodes: all.map(
      ([name, { role = 'follower', term = 2, at = 0, log = logOf(3), progress = [], copy, restored }]) => ({
        memberId: name,
        role,
        term,
        leader: null,
        at,
        seq: 0,
        detail: { votedFor: null, timer: null, log, progress, copy, restored },
      }),
    ),
  };
}

export function drawn(moment: Moment) {
  const figures = figuresOf(moment, placesOf(moment.members, 0, ROOM));
  return { figures, links: drawnLinks(moment, figures), rules: moment.rules };
}

/** Rules for both directions between each member of one group and each of the other. */
export function both(
  one: string,
  other: string,
  fault: Omit<FaultRule, 'id'> = { kind: 'drop' },
): FaultRule[] {
  return [
    { id: `${one}>${other}`, from: one.split(''), to: other.split(''), ...fault },
    { id: `${other}>${one}`, from: other.split(''), to: one.split(''), ...fault },
  ];
}
