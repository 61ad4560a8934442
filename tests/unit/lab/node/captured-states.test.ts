import { expect, it } from 'vitest';
import { readAllStates } from '../../../../src/lab/real/api/all-states.ts';
import { CapturedStates } from '../../../../src/lab/node/captured-states.ts';
import type { LabNodeApi } from '../../../../src/lab/node/contract.ts';
import { machineWith, setIn } from '../../../support/machine-with.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

type Ask = Parameters<typeof readAllStates>[0];

/** A node with these states, which change after each piece. */
function nodeWith(states: Map<string, string>) {
  const captured = new CapturedStates(new ManualClock());
  const chunks: number[] = [];
  const node = {
    captureStates: () => {
      const machine = machineWith(states);
      const capture = captured.add(machine.entries());
      const first = captured.page(capture, 0);
      for (const key of states.keys()) setIn(machine, key, null);
      chunks.push(first.texts.length / 2);
      return Promise.resolve({ capture, first, commitIndex: 7, lastIndex: 8 });
    },
    capturedStates: (capture: number, from: number) => {
      const page = captured.page(capture, from);
      chunks.push(page.texts.length / 2);
      return Promise.resolve(page);
    },
  } as unknown as Parameters<Parameters<Ask>[0]>[0] & LabNodeApi;
  return { pieces: chunks, ask: ((call) => call(node)) as Ask };
}

it('reads many keys in chunks from one consistent state', async () => {
  const expected = Object.fromEntries(Array.from({ length: 25_000 }, (_, at) => [`key ${at}`, `${at}`]));
  const { pieces, ask } = nodeWith(new Map([...Object.entries(expected), ['__proto__', 'x']]));
  const { states, ...indexes } = await readAllStates(ask, 'local', 1000);
  expect(indexes).toEqual({ commitIndex: 7, lastIndex: 8 });
  expect(Object.keys(states)).toHaveLength(25_001);
  expect(Object.hasOwn(states, '__proto__')).toBe(true);
  expect(states['key 24999']).toBe('24999');
  expect(pieces).toEqual([10_000, 10_000, 5001]);
});

it('reads long values in smaller chunks', async () => {
  const value = 'x'.repeat(600_000);
  const { pieces, ask } = nodeWith(new Map(['a', 'b', 'c'].map((key) => [key, value])));
  expect(Object.keys((await readAllStates(ask, 'local', 1000)).states)).toEqual(['a', 'b', 'c']);
  expect(pieces).toEqual([2, 1]);
});

it('rejects with the reason if the node cannot read', async () => {
  const failure = { outcome: 'failed', code: 'no-leader', reason: 'No leader was found in time.' } as const;
  const ask = (() => Promise.resolve(failure)) as Ask;
  await expect(readAllStates(ask, 'linearizable', 1000)).rejects.toThrow('No leader was found in time.');
});

it('discards captured states that pages no longer request', () => {
  const clock = new ManualClock();
  const captured = new CapturedStates(clock);
  const capture = captured.add(
    new Map([
      ['a', 'x'.repeat(2_000_000)],
      ['b', ''],
    ]),
  );
  expect(captured.page(capture, 0).next).toBe(1);
  clock.advance(30_000);
  expect(() => captured.page(capture, 1)).toThrow('no longer holds these states');
});
