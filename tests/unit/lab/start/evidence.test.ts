import { describe, expect, it } from 'vitest';
import type { LogEntryView } from '../../../../src/lab/model/api.ts';
import {
  haltedByScript,
  hasThreeRunning,
  hasUserFault,
  hasUserWrite,
  isBackAfterReload,
  openTabsIn,
  verdictOf,
} from '../../../../src/lab/start/check.ts';
import type {
  ClientCall,
  LiveNode,
  LiveNodesView,
  ShownNodeState,
  PageView,
} from '../../../../src/lab/model/view.ts';
import { readyView, testReport } from '../../../ui/fake-controller.ts';

function nodesIn(...states: ShownNodeState[]): PageView['nodes'] {
  return states.map((state, at) => ({ name: 'ABCD'.charAt(at), state }));
}

const HEALTHY = nodesIn('running', 'running', 'running');
const B_CRASHED = nodesIn('running', 'stopped', 'running');

describe('three tabs', () => {
  it('count towards the tour only while three members are running', () => {
    expect(hasThreeRunning({ nodes: HEALTHY })).toBe(true);
    expect(hasThreeRunning({ nodes: nodesIn('running', 'running') })).toBe(false);
    expect(hasThreeRunning({ nodes: nodesIn('running', 'running', 'gone') })).toBe(false);
  });

  it('count as open even if their members are crashed or paused', () => {
    expect(openTabsIn({ nodes: nodesIn('paused', 'stopped', 'gone', 'asleep') })).toBe(2);
  });
});

describe('in the tour, a write', () => {
  const counts = (live: Partial<LiveNodesView>): boolean =>
    hasUserWrite({ live: { nodes: [], events: [], skipped: 0, verdicts: [], ...live } });
  const call: ClientCall = {
    at: 'A',
    algorithm: 'raft',
    kind: 'write',
    key: 'x',
    value: '1',
    askedAt: 0,
    answer: { outcome: 'ok', at: 1 },
  };
  const entry = (key: string, term = 2): LogEntryView => ({
    index: 5,
    term,
    kind: 'transaction',
    data: [{ op: 'SET', key, val: '1' }],
  });
  /** A node whose five entries are of term 2. */
  const node = (commitIndex: number, detail: Partial<LiveNode['detail']> = {}): LiveNode => {
    const log = { first: 1, last: 5, commitIndex, appliedIndex: 0, durableIndex: 5, terms: [[1, 2]] };
    return { detail: { log, ...detail } } as unknown as LiveNode;
  };

  it('counts once it is acknowledged', () => {
    expect(counts({ calls: [call] })).toBe(true);
    expect(counts({ calls: [{ ...call, answer: null }] })).toBe(false);
    expect(counts({ calls: [{ ...call, answer: { outcome: 'unknown', at: 1 } }] })).toBe(false);
    expect(counts({ calls: [{ ...call, kind: 'read' }] })).toBe(false);
  });

  it('counts once its entry is committed', () => {
    expect(counts({ entries: [entry('x')], nodes: [node(4)] })).toBe(false);
    expect(counts({ entries: [entry('x')], nodes: [node(4), node(5)] })).toBe(true);
  });

  it('does not count if another entry was committed in its place', () => {
    expect(counts({ entries: [entry('x', 1)], nodes: [node(5)] })).toBe(false);
  });

  it('counts once a register has confirmed it', () => {
    const writing = (outcome: 'ok' | null): LiveNode => {
      const operation = { kind: 'write', key: 'x', queried: [], storing: null, stored: [], outcome } as const;
      return node(0, { registers: { held: [], hasMore: false, operation } });
    };
    expect(counts({ nodes: [writing(null)] })).toBe(false);
    expect(counts({ nodes: [writing('ok')] })).toBe(true);
  });

  it.each(['lesson:x', 'test-4f9k2a-key-1'])('does not count for the key %s', (key) => {
    expect(counts({ calls: [{ ...call, key }], entries: [entry(key)], nodes: [node(5)] })).toBe(false);
  });

  it('does not count if it is an internal entry', () => {
    const session = { index: 5, term: 2, kind: 'session', data: null };
    expect(counts({ entries: [session], nodes: [node(5)] })).toBe(false);
  });
});

describe('a fault', () => {
  it.each([
    ['isolate:A:out', true],
    ['lesson:cut', false],
    ['test:isolate:A:out', false],
  ])('from the rule %s counts as user-injected: %s', (id, isOfUser) => {
    expect(hasUserFault({ nodes: HEALTHY, rules: [{ id, kind: 'drop' }] }, [])).toBe(isOfUser);
  });

  it('can be a crash or a pause, but not a closed tab', () => {
    const counts = (state: ShownNodeState): boolean => hasUserFault({ nodes: nodesIn(state), rules: [] }, []);
    expect((['stopped', 'paused', 'gone', 'asleep'] as const).filter(counts)).toEqual(['stopped', 'paused']);
  });

  it('from a test does not count as user-injected, even if its end is reported late', () => {
    const views = [
      { nodes: B_CRASHED, isScripted: true },
      { nodes: B_CRASHED, isScripted: false },
      { nodes: HEALTHY, isScripted: false },
      { nodes: B_CRASHED, isScripted: false },
    ];
    let byScript: string[] = [];
    const counted = views.map((view) => {
      byScript = haltedByScript(view, byScript);
      return hasUserFault({ ...view, rules: [] }, byScript);
    });
    expect(counted).toEqual([false, false, false, true]);
  });
});

describe('a reload', () => {
  const view = readyView();
  const { memberId } = view.status;

  it('counts once the tab runs as the same member', () => {
    expect(isBackAfterReload(view, memberId)).toBe(true);
    expect(isBackAfterReload({ ...view, phase: 'stopped' }, memberId)).toBe(false);
    expect(isBackAfterReload(view, 'another member')).toBe(false);
    expect(isBackAfterReload(view, null)).toBe(false);
  });
});

describe('a consistency test', () => {
  it('has a verdict that includes its statistics', () => {
    const verdict = verdictOf(testReport({ checked: 400, faults: { crash: 1, isolate: 2 } }));
    expect(verdict).toEqual({
      algorithm: 'raft',
      end: 'passed',
      isJudged: true,
      operations: 400,
      faults: 3,
      error: null,
    });
  });

  it('does not pass if a step other than the checker failed', () => {
    expect(verdictOf(testReport({ passed: false, error: 'A lock had two holders.' }))?.end).toBe('failed');
    expect(verdictOf(testReport({ passed: false, inconclusive: true }))?.end).toBe('inconclusive');
  });

  it('has no verdict if it could not start', () => {
    expect(verdictOf(testReport({ passed: false, verdict: null }))?.isJudged).toBe(false);
  });

  it('has no verdict if it was cancelled or was only a measurement', () => {
    expect(verdictOf(testReport({ passed: false, cancelled: true, verdict: null }))).toBeNull();
    expect(verdictOf(testReport({ name: 'performance', verdict: null }))).toBeNull();
  });
});
