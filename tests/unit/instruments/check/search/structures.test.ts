import { describe, expect, it } from 'vitest';
import { createRandom, nextInteger } from '../../../../../src/core/common/random.ts';
import { isOfRegister } from '../../../../../src/instruments/check/history/history.ts';
import { Effects, NONE } from '../../../../../src/instruments/check/search/effects.ts';
import {
  FailedConfigurations,
  type SearchConfiguration,
} from '../../../../../src/instruments/check/search/failed.ts';
import { Groups } from '../../../../../src/instruments/check/search/groups.ts';
import { LongestOrders, type Placed } from '../../../../../src/instruments/check/search/orders.ts';
import { SearchTimeline } from '../../../../../src/instruments/check/search/timeline.ts';
import { UnknownOutcomes } from '../../../../../src/instruments/check/search/unknown-outcomes.ts';
import { append, cas, historyOf, put, timed, times, unknown } from '../../../../support/history-calls.ts';

const bitsIn = (words: Uint32Array): number =>
  [...words]
    .map((word) => word.toString(2))
    .join('')
    .replaceAll('0', '').length;

describe('the cache of failed configurations', () => {
  const configuration = (first: number, state = 0, open = [0, 0], spent = [0, 0]): SearchConfiguration => ({
    first,
    state,
    open: Uint32Array.from(open),
    spent: Uint32Array.from(spent),
  });
  /** A link, `first`, `state`, and two words for each bit set. */
  const ENTRY_BYTES = 28;

  it('matches exactly the cached configurations and those that have spent more, as it grows', () => {
    const random = createRandom(1);
    const word = (): number => [0, 1, 2 ** 31, 2 ** 31 + 1][nextInteger(random, 0, 3)] ?? 0;
    const cache = new FailedConfigurations(2, 2, 1e9);
    const model = new Map<string, Uint32Array[]>();
    const wrong: number[] = [];
    let hits = 0;
    for (let turn = 0; turn < 6000; turn += 1) {
      const next = configuration(
        nextInteger(random, 0, 11),
        nextInteger(random, 0, 11),
        [word(), word()],
        [word(), word()],
      );
      const id = `${next.first} ${next.state} ${next.open.join()}`;
      const cached = model.get(id) ?? [];
      const isCovered = cached.some((spent) =>
        spent.every((bits, at) => (bits & ~(next.spent[at] ?? 0)) === 0),
      );
      if (cache.has(next) !== isCovered || !cache.add(next)) wrong.push(turn);
      model.set(id, [...cached, next.spent]);
      if (isCovered) hits += 1;
    }
    expect(wrong).toEqual([]);
    expect(hits).toBeGreaterThan(1000);
  });

  it.each<[string, (at: number) => SearchConfiguration]>([
    ['first operation', (at) => configuration(at)],
    ['state', (at) => configuration(0, at)],
    ['first open word', (at) => configuration(0, 0, [at, 0])],
    ['last open word', (at) => configuration(0, 0, [0, at])],
  ])('distinguishes configurations that differ only in their %s', (_, nth) => {
    const cache = new FailedConfigurations(2, 2, 1e9);
    const even = times(2100, (at) => 2 * at);
    for (const at of even) cache.add(nth(at));
    expect(times(4200, (at) => at).filter((at) => cache.has(nth(at)))).toEqual(even);
  });

  it('at its limit, keeps the nearby configurations and a sample of the others', () => {
    const cache = new FailedConfigurations(2, 2, 8000 * ENTRY_BYTES);
    const nth = (at: number): SearchConfiguration => configuration(at, at % 7, [at, 1], [2, at]);
    const cached = (): number[] => times(8001, (at) => at).filter((at) => cache.has(nth(at)));
    for (let at = 0; at < 8000; at += 1) cache.add(nth(at));
    expect(cached()).toHaveLength(8000);
    expect(cache.add(nth(8000))).toBe(true);
    const kept = cached();
    expect(kept.slice(-1001)).toEqual(times(1001, (at) => 7000 + at));
    expect(kept.length).toBeLessThanOrEqual(4001);
    expect(kept.filter((at) => at < 1000).length).toBeGreaterThan(200);
    expect(kept.filter((at) => cache.has({ ...nth(at), spent: new Uint32Array(2) }))).toEqual([]);
  });

  it.each([
    [50, true],
    [51, false],
  ])('with %i of 100 entries nearby, has room for another: %s', (nearby, hasRoom) => {
    const cache = new FailedConfigurations(2, 2, 100 * ENTRY_BYTES);
    for (let at = 0; at < 100; at += 1) cache.add(configuration(at < nearby ? 5 : 2 ** 19, at));
    expect(cache.add(configuration(5, 100))).toBe(hasRoom);
  });
});

it('a group yields its first unplaced member, as members are placed and taken back', () => {
  const random = createRandom(2);
  const groupOf = Int32Array.from(times(16, (at) => (at % 3) * (at % 2 === 0 ? 1 : 0)));
  const members = times(14, (at) => (5 * at + 3) % 16);
  const isPlaced = new Uint8Array(16);
  const groups = new Groups(Int32Array.from(members), groupOf, 4, isPlaced);
  for (let turn = 0; turn < 1000; turn += 1) {
    const operation = nextInteger(random, 0, 15);
    isPlaced[operation] = nextInteger(random, 0, 2) === 0 ? 0 : 1;
    if (isPlaced[operation] === 0) groups.wasTakenBack(operation);
    const except = nextInteger(random, NONE, 15);
    const firstOf = (group: number): number =>
      members.find((one) => groupOf[one] === group && isPlaced[one] === 0 && one !== except) ?? NONE;
    expect(times(4, (group) => groups.first(group, except))).toEqual(times(4, firstOf));
  }
});

it('the timeline has one bit for each concurrent operation, and reuses the bits', () => {
  const round = times(70, () => put('x', '1'));
  const operations = historyOf(timed([unknown(put('x', '1')), round, round]));
  const timeline = new SearchTimeline(operations);
  expect(timeline.slotCount).toBe(70);
  const open = new Uint32Array(3);
  const read = (): number[] => [timeline.readOpen(open), bitsIn(open), timeline.firstReturn()];
  const expected = (at: number): unknown[] => [at, 70 - ((at - 1) % 70), operations[at]?.return];
  for (let at = 1; at <= 140; at += 1) {
    expect(read()).toEqual(expected(at));
    timeline.place(at);
  }
  for (let at = 140; at >= 1; at -= 1) {
    timeline.takeBack(at);
    expect(read()).toEqual(expected(at));
  }
});

describe('the operations of unknown outcome', () => {
  function setUp(calls: Parameters<typeof unknown>[0][]) {
    const operations = historyOf(timed(calls.map(unknown))).filter(isOfRegister);
    const effects = new Effects(operations);
    const isPlaced = new Uint8Array(operations.length);
    const outcomes = new UnknownOutcomes(operations, effects, isPlaced);
    /** The candidates in the initial state, when only the first `called` operations have been called. */
    const candidates = (called = calls.length): number[] => {
      const found: number[] = [];
      const next = (): number => outcomes.next(found.at(-1) ?? NONE, 0, 2 * called - 1, () => true);
      while (next() !== NONE && found.length <= calls.length) found.push(next());
      return found;
    };
    const spend = (operation: number): void => {
      isPlaced[operation] = 1;
      outcomes.spend(operation);
    };
    const giveBack = (operation: number): void => {
      isPlaced[operation] = 0;
      outcomes.giveBack(operation);
    };
    return { outcomes, candidates, spend, giveBack };
  }

  it('each have their own bit', () => {
    const { outcomes, spend, giveBack } = setUp(times(70, () => put('x', '1')));
    for (let at = 0; at < 70; at += 1) {
      spend(at);
      expect(bitsIn(outcomes.spent)).toBe(at + 1);
    }
    for (let at = 69; at >= 0; at -= 1) giveBack(at);
    expect([...outcomes.spent]).toEqual([0, 0, 0]);
  });

  it('are offered once they are called, and only the earliest of those with the same effect', () => {
    const kinds = [append('x', 'a'), cas('x', null, '1'), put('x', null), append('x', 'b')];
    const { candidates, spend, giveBack } = setUp([...kinds, ...kinds, cas('x', '1', '2')]);
    expect(candidates()).toEqual([0, 2, 3, 1]);
    expect(candidates(1)).toEqual([0]);
    for (const operation of [0, 1, 2]) spend(operation);
    expect(candidates()).toEqual([4, 6, 3, 5]);
    expect(candidates(4)).toEqual([3]);
    for (const operation of [6, 5]) spend(operation);
    expect(candidates()).toEqual([4, 3]);
    for (const operation of [5, 6, 2, 1, 0]) giveBack(operation);
    expect(candidates()).toEqual([0, 2, 3, 1]);
  });
});

describe('the longest orders', () => {
  function longestOf(...orders: number[][]): number[][] {
    const longest = new LongestOrders();
    for (const order of orders) {
      let end: Placed | null = null;
      for (const [at, operation] of order.entries()) end = { operation, depth: at + 1, previous: end };
      if (end !== null) longest.add(end);
    }
    return longest.list();
  }

  it('include a shorter order only if it has an operation that the others lack', () => {
    expect(longestOf([5], [1, 2], [4, 1], [1, 2, 3], [3, 2, 1], [2, 3])).toEqual([[1, 2, 3], [4, 1], [5]]);
  });

  it('are limited to eight', () => {
    const orders = times(10, (order) => times(order + 1, (at) => 100 * order + at));
    expect(longestOf(...orders)).toEqual(orders.toReversed().slice(0, 8));
  });

  it('are compared only by their last 200 operations', () => {
    const common = (length: number): number[] => times(length, (at) => 10 + at);
    expect(longestOf([1, ...common(199)], [2, ...common(199)])).toHaveLength(2);
    expect(longestOf([1, ...common(200)], [2, ...common(200)])).toHaveLength(1);
  });
});
