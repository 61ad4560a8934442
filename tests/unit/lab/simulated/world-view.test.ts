import { describe, expect, it } from 'vitest';
import type { NodeDetail } from '../../../../src/lab/node/contract.ts';
import { flightsAt } from '../../../../src/lab/playback/flights.ts';
import { isolate, Played, SETTLE_MS, write } from '../node/played.ts';

const detailsOf = ({ view }: Played): NodeDetail[] => view.picture().live.nodes.map(({ detail }) => detail);
const copiesOf = (played: Played): NodeDetail['copy'][] => detailsOf(played).map(({ copy }) => copy);
const x = (value: string | null): NodeDetail['copy'] => ({ key: 'x', value });

describe('the value shown for a simulated member', () => {
  it('is its local value for the last key written', async () => {
    const played = await Played.start();
    expect(copiesOf(played)).toEqual([undefined, undefined, undefined]);
    await played.play(write('y', '0'), SETTLE_MS, isolate('C'), write('x', '1'), SETTLE_MS);
    expect(copiesOf(played)).toEqual([x('1'), x('1'), x(null)]);
  });

  it('survives a crash if all applied entries were persisted', async () => {
    const played = await Played.start();
    await played.play(write('x', '1'), SETTLE_MS, ['crash', 'B'], write('x', '2'), SETTLE_MS);
    expect(copiesOf(played)).toEqual([x('2'), x('1'), x('2')]);
  });

  it.each([
    ['ack-before-durable', 'B', [x('1'), undefined, x(null)]],
    ['own-write-not-awaited', 'A', [undefined, x('1'), x(null)]],
  ])('is lost after a crash with the mutant %s', async (mutant, name, copies) => {
    const played = await Played.start({ mutant });
    played.node(name).disk.slowMs = 60_000;
    await played.play(isolate('C'), write('x', '1'), SETTLE_MS);
    expect(copiesOf(played)).toEqual([x('1'), x('1'), x(null)]);
    await played.play(['crash', name]);
    expect(copiesOf(played)).toEqual(copies);
  });
});

it('each simulated member names the voters of its own configuration', async () => {
  const played = await Played.start({ learners: 2 });
  await played.play(isolate('A'));
  const { process, driver } = played.node('A');
  const changes = ['D', 'E'].map((name) => ({ kind: 'promote' as const, id: played.node(name).id }));
  process.run(() => driver.request({ kind: 'change', changes }, 60_000, () => undefined));
  await played.play(50);
  const [a, b] = detailsOf(played);
  expect(a?.voters).toEqual({ current: ['A', 'B', 'C', 'D', 'E'], outgoing: ['A', 'B', 'C'] });
  expect(b?.voters).toEqual({ current: ['A', 'B', 'C'], outgoing: null });
});

it('the view holds the 64 newest entries, and reuses the array until one is added', async () => {
  const played = await Played.start();
  await played.play(...Array.from({ length: 70 }, () => write('x', '1')), SETTLE_MS);
  const { entries } = played.view.picture().live;
  expect(entries).toHaveLength(64);
  await played.play(SETTLE_MS);
  expect(played.view.picture().live.entries).toBe(entries);
  await played.play(write('x', '2'), 1);
  expect(played.view.picture().live.entries).toContainEqual(
    expect.objectContaining({ data: [{ op: 'SET', key: 'x', val: '2' }] }),
  );
});

it.each([
  ['drop', 'dropped'],
  ['hold', 'held'],
] as const)('messages keep their details, even under a rule to %s them', async (kind, end) => {
  const played = await Played.start();
  const prevIndex = played.node('A').raft.log.lastIndex;
  await played.play(['set-rules', [{ id: 'rule', kind, to: 'C' }]], write('x', '1'), 50);
  const at = played.run.now();
  const simulated = played.view.transits();
  await played.play(SETTLE_MS);
  const { flights: traced } = flightsAt(played.view.picture().live.events, at, 1);
  for (const flights of [simulated, traced]) {
    const appends = flights.filter(({ type }) => type === 'appendRequest');
    expect(appends.toSorted((one, other) => one.end.localeCompare(other.end))).toMatchObject([
      { end: 'arrives', facts: { prevIndex, entries: 1 } },
      { end, facts: { prevIndex, entries: 1 } },
    ]);
  }
});
