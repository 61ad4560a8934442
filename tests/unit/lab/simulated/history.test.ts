import { expect, test } from 'vitest';
import { SimulatedController } from '../../../../src/lab/simulated/controller.ts';
import { FIRST_SETUP } from '../../../../src/lab/simulated/player.ts';
import { isolation } from '../../../../src/instruments/proxy/presets.ts';
import type { Act, Setup } from '../../../../src/sim/steered/script.ts';
import { verdictOf } from '../../../../src/sim/steered/verdict.ts';
import { linkOfNow, opened, responseOf, runFor } from './support.ts';

const set = (key: string, val: string) => ({ op: 'SET', key, val }) as const;
const write = (at: string, ...instructions: (Act & { 0: 'write' })[2]): Act => [
  'write',
  at,
  instructions,
  5000,
];
const read = (at: string, ...keys: string[]): Act => ['read', at, keys, 5000];

/** Each act begins once the one before it has its response. A number waits that many milliseconds. */
async function played(change: Partial<Setup & { kind: 'free' }>, acts: (Act | number)[]) {
  const controller = new SimulatedController('');
  await controller.perform({ do: 'start', setup: { ...FIRST_SETUP, ...change } });
  controller.player.speed = 1;
  for (const act of [100, ['campaign', 'A'] satisfies Act, 2000, ...acts]) {
    if (typeof act === 'number') await runFor(controller, act);
    else if (/^(write|read)/.test(act[0])) await responseOf(controller, controller.player.act(act));
    else await controller.player.act(act);
  }
  return controller;
}

/** A still takes itself for the leader, although B has overwritten the key. */
const deposed = (key: string): (Act | number)[] => [
  write('A', set(key, 'old'), set('other', 'old')),
  ['set-rules', isolation('A')],
  ['pause', 'A'],
  5000,
  write('B', set(key, 'new'), set('last', 'new')),
  ['resume', 'A'],
];

test('a stale read is named and pauses the run, also in its link, but not before it happens', async () => {
  const controller = await played({ mutant: 'read-without-quorum' }, [
    ...deposed('x'),
    1,
    read('A', 'other', 'x'),
  ]);
  const detail = 'the read of "x" at A returned "old", but B had already acknowledged "new"';
  for (const { view } of [controller, await opened(await linkOfNow(controller))]) {
    expect(view.live.history).toEqual({
      verdict: 'not linearizable',
      detail,
      isStale: true,
      at: view.simulated?.date,
    });
    expect(view.live.marks).toMatchObject({ invariant: 'linearizability', detail, members: ['A', 'B'] });
    expect(view.simulated?.notice?.text).toContain(`The invariant “linearizability” is violated: ${detail}.`);
  }
  await controller.perform({ do: 'seek', ms: controller.player.ms - 1 });
  expect(controller.view.live.history?.verdict).toBe('linearizable');
});

test('the Raft keys that ABD’s background clients also use are checked', async () => {
  const { view } = await played({ mutant: 'read-without-quorum', load: 'abd' }, [
    ...deposed('k1'),
    read('A', 'k1'),
  ]);
  expect(view.live.marks?.invariant).toBe('linearizability');
});

test('a read that misses a committed entry is flagged, even if its own key has not changed', async () => {
  const { view } = await played({ mutant: 'read-without-quorum' }, [...deposed('x'), read('A', 'other')]);
  expect([view.live.marks?.invariant, view.live.history?.verdict]).toEqual([
    'reads are not stale',
    'linearizable',
  ]);
});

test('there is no verdict before the first response', async () => {
  expect((await played({}, [])).view.live.history).toBeNull();
});

test.for<[string, 'none' | 'raft' | 'abd', (Act | number)[]]>([
  ['a stale local read', 'none', [...deposed('x'), ['local-read', 'A', ['x']]]],
  [
    'a transaction that sets a key twice, and another key',
    'none',
    [write('A', set('x', '1'), set('y', '2'), set('x', '3')), read('B', 'y', 'absent', 'x')],
  ],
  [
    'a refused swap',
    'none',
    [write('A', { op: 'ASSERT', key: 'x', val: '0' }, set('x', '1')), read('A', 'x')],
  ],
  [
    'a register with the name of a key',
    'none',
    [['write-register', 'A', 'x', '1', 5000], read('A', 'x'), ['read-register', 'B', 'x', 5000]],
  ],
  ['the writes of background Raft clients', 'raft', [3000, read('A', 'k1', 'k2', 'k3')]],
  ['the writes of background ABD clients', 'abd', [3000, ['read-register', 'A', 'k3', 5000]]],
])('the check raises no false alarm for %s', async ([, load, acts]) => {
  const { view } = await played({ load }, acts);
  expect([view.live.history?.verdict, view.simulated?.notice]).toEqual(['linearizable', null]);
});

test('a read of a value that nobody wrote is named, but is not called stale', () => {
  const call = { time: 0, process: 'client', f: 'get', key: 'x' } as const;
  const events = [
    { ...call, index: 0, type: 'invoke', value: null },
    { ...call, index: 1, type: 'ok', value: '1' },
  ] as const;
  expect(verdictOf(events, () => 'C')).toEqual({
    verdict: 'not linearizable',
    detail: 'the read of "x" at C returned "1", which no order of the calls explains',
    isStale: false,
  });
});

test('a read that goes back to the acknowledged value is not said to have missed it', () => {
  const steps = [
    ['first', 'invoke', 'put', '1'],
    ['first', 'ok', 'put', '1'],
    ['second', 'invoke', 'put', '2'],
    ['reader', 'invoke', 'get', null],
    ['reader', 'ok', 'get', '2'],
    ['reader', 'invoke', 'get', null],
    ['reader', 'ok', 'get', '1'],
  ] as const;
  const events = steps.map(([process, type, f, value], index) => ({
    index,
    time: index,
    process,
    type,
    f,
    key: 'x',
    value,
  }));
  expect(verdictOf(events, () => 'C')).toMatchObject({ verdict: 'not linearizable', isStale: false });
});
