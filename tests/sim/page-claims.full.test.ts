import { beforeAll, expect, test, vi } from 'vitest';
import type { Tabraft } from '../../src/lab/model/api.ts';
import { installGlobals } from './page/globals.ts';
import { claimsOf, Judge } from './page/judge.ts';
import type { LabTab } from './page/lab-tab.ts';
import { Lab } from './page/lab.ts';
import { User } from './page/user.ts';

/** `PAGE_SEEDS=1-500` runs more seeds, and `PAGE_SEEDS=17` repeats one. */
const wanted = process.env['PAGE_SEEDS'];
const [first = 1, last = first] = (wanted ?? '1-30').split('-').map(Number);
if (!(Number.isInteger(first) && first <= last))
  throw new Error('PAGE_SEEDS: expected a seed, or a range such as 1-500');
const done = new Map<string, number>();

beforeAll(() => {
  // Members beyond the configured servers have no log level of their own.
  for (const level of ['info', 'warn'] as const) vi.spyOn(console, level).mockImplementation(() => undefined);
  return installGlobals();
});

test.each(Array.from({ length: last - first + 1 }, (_, at) => first + at))(
  'the stage shows only true statements, with PAGE_SEEDS=%i',
  (seed) => Lab.run(seed, (lab) => new User(lab, done).play()),
);

test.runIf(wanted === undefined)('the seeds cover every kind of step', () => {
  expect([...done.keys()].sort().join(' ')).toBe(
    'clear-all-rules close crash cut isolate lesson open pause reload reload-all restart test write',
  );
});

async function settled(lab: Lab): Promise<void> {
  await lab.time.sleep(1000);
  await lab.settle(() => new Judge(lab).problems());
}

/** A leads, and x is 1. */
async function openThree(lab: Lab): Promise<[LabTab, LabTab, LabTab]> {
  const tabs: [LabTab, LabTab, LabTab] = [await lab.open(), await lab.open(), await lab.open()];
  await settled(lab);
  await lab.put(tabs[0], 'x');
  return tabs;
}

type Shown = string | null | undefined;
/** Each write, with the value that is shown before and after the idle node has stored its commit index. */
const WRITES: [string, (api: Tabraft) => Promise<unknown>, Shown, Shown][] = [
  ['a put', ({ raft }) => raft.put('x', 'new'), 'new', 'new'],
  ['a deletion', ({ raft }) => raft.put('x', null), null, null],
  ['a swap', ({ raft }) => raft.cas('x', '1', 'new'), 'new', 'new'],
  ['a failed compare-and-swap', ({ raft }) => raft.cas('x', '7', 'new'), '1', '1'],
  ['an ephemeral put', ({ cluster }) => cluster.put('x', 'new', { ephemeral: true }), undefined, 'new'],
];

test.each(
  WRITES.flatMap(([name, write, unapplied, applied]) => [
    { name, write, idleMs: 200, value: unapplied },
    { name, write, idleMs: 1000, value: applied },
  ]),
)(
  'a follower that reloads without its peers shows the state known from its disk $idleMs ms after $name',
  ({ write, idleMs, value }) =>
    Lab.run(1, async (lab) => {
      const [a, b, c] = await openThree(lab);
      await c.use(({ api }) => write(api));
      await lab.time.sleep(idleMs);
      lab.close(a);
      lab.close(b);
      await c.loadAgain();
      await lab.time.sleep(500);
      const claims = claimsOf(c);
      expect(claims.members.map(({ knowledge }) => knowledge)).toEqual(['last-seen', 'last-seen', 'seen']);
      expect(claims.members[2]?.copy?.value).toBe(value);
      expect(claims.members[2]?.live?.detail.restored?.entries).toBe(c.truth?.lastIndex);
      expect(claims.write).toMatchObject({ commit: 'committed', stored: ['A', 'B', 'C'] });
    }),
);

test('in a crashed tab, the lab’s client uses a running member, while window.tabraft calls fail', () =>
  Lab.run(1, async (lab) => {
    const [, , c] = await openThree(lab);
    await c.press({ kind: 'crash' });
    await settled(lab);
    for (const algorithm of ['raft', 'abd'] as const) {
      await c.submit({ kind: 'put', algorithm, key: 'k', value: algorithm });
      const read = await c.submit({ kind: 'get', algorithm, key: 'k', consistency: 'linearizable' });
      expect(read).toEqual({ outcome: 'ok', value: algorithm });
    }
    const swap = { kind: 'cas', key: 'k', expected: 'raft', value: 'new' } as const;
    expect(await c.submit(swap)).toMatchObject({ outcome: 'ok' });
    expect(await c.submit(swap)).toMatchObject({ outcome: 'failed', code: 'assertion' });
    const huge = { kind: 'put', algorithm: 'raft', key: 'k', value: 'v'.repeat(2_000_000) } as const;
    expect(await c.submit(huge)).toMatchObject({ outcome: 'failed', code: 'invalid' });
    expect(new Set(c.controller.view.live.calls?.map(({ at }) => at))).toEqual(new Set(['A']));
    expect(await c.use(({ api }) => api.raft.put('k', 'own'))).toMatchObject({ code: 'not-running' });
  }));

test('a crashed tab shows the learner that has replaced its voter', () =>
  Lab.run(1, async (lab) => {
    const [a] = await openThree(lab);
    await lab.open();
    await a.press({ kind: 'crash' });
    await lab.time.sleep(70_000);
    await settled(lab);
    expect(claimsOf(a).members.flatMap(({ name, kind }) => (kind === 'voter' ? name : []))).toEqual([
      'B',
      'C',
      'D',
    ]);
  }));
