import { expect, it } from 'vitest';
import type { Effect, RaftEvent } from '../../../src/core/raft/interface.ts';
import { MemoryTrace } from '../../../src/instruments/trace/log/store.ts';
import { Tracer } from '../../../src/instruments/trace/log/tracer.ts';
import { NodeTrace } from '../../../src/instruments/node-trace.ts';
import { CoreCluster, id } from '../../support/core-cluster.ts';

it('all events in one step share the step’s timestamp, so time never goes backwards', () => {
  let time = 1000;
  const tracer = new Tracer(id('A'), new MemoryTrace(2 ** 20), {
    // It goes on while the step is told.
    now: () => (time += 1),
    after: () => () => undefined,
    onFailure: (reason) => {
      throw new Error(reason);
    },
  });
  const trace = new NodeTrace(tracer, CoreCluster.of('A').raft('A'));
  const { seq } = tracer;
  // Whoever watches is told the times as they are, not as a block evens them out.
  tracer.log.recent(0);
  const events: RaftEvent[] = [
    { kind: 'quorum-lost', term: 1 },
    { kind: 'refused', what: 'appendRequest', from: id('B'), reason: 'it makes no sense' },
    { kind: 'removed', term: 1 },
  ];
  trace.onStep(
    events.map((event): Effect => ({ type: 'trace', event })),
    2000,
  );
  expect(tracer.log.recent(seq).map((event) => [event.kind, event.time])).toEqual([
    ['quorum-lost', 2000],
    ['refused', 2000],
    ['removed', 2000],
  ]);
});

it('records a failure to close the storage as an error', () => {
  const tracer = new Tracer(id('A'), new MemoryTrace(2 ** 20), {
    now: () => 0,
    after: () => () => undefined,
    onFailure: (reason) => expect.fail(reason),
  });
  const trace = new NodeTrace(tracer, CoreCluster.of('A').raft('A'));
  const { seq } = tracer;
  trace.onDriverEvent({ kind: 'close-failed', reason: 'The file is busy.' });
  expect(tracer.log.recent(seq)).toMatchObject([
    { kind: 'error', message: 'Could not close the storage: The file is busy.' },
  ]);
});
