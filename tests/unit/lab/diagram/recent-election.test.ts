import { expect, test } from 'vitest';
import type { TraceEvent } from '../../../../src/instruments/trace/events/event.ts';
import type { StageScene } from '../../../../src/lab/diagram/stage/scene.ts';
import { recentElection } from '../../../../src/lab/diagram/stage/top.ts';
import { pageTime } from '../../../../src/lab/model/page-time.ts';
import { momentOf, Moments } from '../../../../src/lab/playback/moments.ts';
import { clusterOf } from '../../../ui/cluster-of.ts';

/** The page recorded a moment `watchedMs` before an election that was won `agoMs` ago. */
function isOffered({ agoMs = 5000, watchedMs = 500, voters = 3, isObserved = true, sentence = '' }): boolean {
  const time = pageTime() - agoMs;
  const cluster = clusterOf(3, voters);
  const events = [{ kind: 'role', role: 'leader', term: 3, time }] as TraceEvent[];
  const view = {
    ...cluster,
    rules: [],
    live: { ...cluster.live, events, ...(isObserved && { isObserved }) },
  };
  const moments = new Moments();
  moments.add(momentOf(view, time - watchedMs));
  return (
    recentElection({ host: { view, moments, sentence }, algorithm: 'raft' } as unknown as StageScene) !== null
  );
}

test('the diagram offers to replay an election that it has just shown', () => {
  expect(isOffered({})).toBe(true);
  expect(isOffered({ voters: 2 })).toBe(true);
});

test.each([
  ['is over a minute old', { agoMs: 61_000 }],
  ['happened before the page loaded', { watchedMs: -500 }],
  ['happened while the page was hidden', { watchedMs: 10_000 }],
  ['had a single voter', { voters: 1 }],
  ['is simulated', { isObserved: false }],
  ['belongs to a lesson', { sentence: 'B wins.' }],
])('the diagram does not offer to replay an election that %s', (_, change) => {
  expect(isOffered(change)).toBe(false);
});
