import { beforeEach, describe, expect, it } from 'vitest';
import { SpareLinks } from '../../../../../src/tab/mesh/topology/spare-links.ts';
import {
  Topology,
  type KnownMember,
  type KnownPage,
  type ObserverPlace,
} from '../../../../../src/tab/mesh/topology/topology.ts';

const SOON_MS = 1000;
const LATER_MS = 60_000;

const voter = (id: string): KnownMember => ({ id, kind: 'voter', reachable: true });
const learner = (id: string): KnownMember => ({ id, kind: 'learner', reachable: true });
const MEMBERS = ['a', 'b', 'c'].map(voter).concat(Array.from('defghijklm', learner));

const page = (memberId: string | null, isConnected = false, passesOn = true): KnownPage => ({
  page: `page of ${memberId}`,
  memberId,
  isConnected,
  passesOn,
});

/** What the tab of `self` needs of the others at a time. */
function needsOf(self: string, pages: readonly KnownPage[], members = MEMBERS) {
  const topology = new Topology(self, false);
  topology.setMembers(members);
  topology.observe(pages, 0);
  return (now: number, isAnnounced = true): (string | null)[] =>
    pages.filter((one) => topology.needs(one, isAnnounced, now)).map(({ memberId }) => memberId);
}

/** All members but one, of which these are connected. */
const others = (self: string, connected = ''): KnownPage[] =>
  MEMBERS.filter(({ id }) => id !== self).map(({ id }) => page(id, connected.includes(id)));

describe('the links that a tab needs', () => {
  it('a few tabs are all linked to each other', () => {
    const few = others('m').slice(-8);
    expect(needsOf('m', few)(SOON_MS)).toHaveLength(8);
  });

  it('a voter needs everybody, and a learner the voters', () => {
    expect(needsOf('a', others('a'))(SOON_MS)).toHaveLength(12);
    expect(needsOf('m', others('m', 'a'))(SOON_MS)).toEqual(['a', 'b', 'c']);
    expect(needsOf('m', others('m', 'abcdef'))(LATER_MS)).toEqual(['a', 'b', 'c']);
  });

  it('a learner needs everybody while all voters that it reaches run release 0.0.1', () => {
    const old = others('m', 'abc').map((one) => ({ ...one, passesOn: false }));
    expect(needsOf('m', old)(SOON_MS)).toHaveLength(12);
    const [first, ...rest] = old;
    if (first === undefined) throw new Error('there are others');
    expect(needsOf('m', [{ ...first, passesOn: true }, ...rest])(SOON_MS)).toEqual(['a', 'b', 'c']);
  });

  it('a newcomer waits for the voters to call it, unless nobody tells them of it', () => {
    const strangers = others('new').map(() => page(null));
    const needs = needsOf('new', strangers, []);
    expect(needs(SOON_MS)).toEqual([]);
    expect(needs(SOON_MS, false)).toHaveLength(13);
    expect(needs(LATER_MS)).toHaveLength(13);
  });

  it('without any voter, learners look for some others', () => {
    expect(needsOf('m', others('m'))(LATER_MS)).toHaveLength(12);
    // It has found eight, which are enough, and still calls the voters.
    expect(needsOf('m', others('m', 'defghijk'))(LATER_MS)).toEqual(Array.from('abcdefghijk'));
  });
});

describe('a full cluster', () => {
  const FULL = { isFull: true, parent: null, isRefused: false };
  const observers = Array.from({ length: 40 }, (_, at) => `observer ${at}`);
  /** All others, as the tab of `self` knows them. */
  const known = (self: string): KnownPage[] => [
    ...others(self, 'abcdefghijklm'),
    ...observers.filter((id) => id !== self).map((id) => page(id)),
  ];

  function neededBy(self: string, place: ObserverPlace, members = MEMBERS): (string | null)[] {
    const topology = new Topology(self, false);
    topology.setMembers(members, place);
    const pages = known(self);
    topology.observe(pages, 0);
    return pages.filter((one) => topology.needs(one, true, LATER_MS)).map(({ memberId }) => memberId);
  }

  it('voters need all members and tabs that they do not know yet, but no observers', () => {
    expect(neededBy('a', FULL)).toHaveLength(12);
    const topology = new Topology('a', false);
    topology.setMembers(MEMBERS, FULL);
    topology.observe(known('a'), 0);
    expect(topology.needs(page(null), true, LATER_MS)).toBe(true);
  });

  it('an observer needs its parent and two others that may take its place, which are no voters', () => {
    const needed = neededBy('observer 7', { ...FULL, parent: 'a' });
    expect(needed).toHaveLength(3);
    expect(needed.filter((id) => id !== null && 'abc'.includes(id))).toEqual(['a']);
  });

  it('observers choose different ones, so nobody gets many', () => {
    const counts = new Map<string | null, number>();
    for (const self of observers)
      for (const id of neededBy(self, { ...FULL, parent: 'a' })) counts.set(id, (counts.get(id) ?? 0) + 1);
    counts.delete('a');
    expect(counts.size).toBeGreaterThan(20);
    expect(Math.max(...counts.values())).toBeLessThan(8);
  });

  it('a tab that nobody has taken on yet also tries pages whose members it does not know', () => {
    const topology = new Topology('new', false);
    topology.setMembers([], { ...FULL, isRefused: true });
    const pages = observers.map((name) => ({ ...page(null), page: name }));
    topology.observe(pages, 0);
    expect(pages.filter((one) => topology.needs(one, true, LATER_MS))).toHaveLength(8);
  });

  it('a tab that nobody has taken on yet looks for eight others', () => {
    expect(neededBy('new', { ...FULL, isRefused: true }, [])).toHaveLength(8);
  });
});

describe('a connection that is not needed', () => {
  let links: SpareLinks;
  beforeEach(() => (links = new SpareLinks()));

  it('it is closed after a while if both pages do without it', () => {
    expect(links.setOwn('x', true, 0)).toBe(true);
    expect(links.setOwn('x', true, SOON_MS)).toBe(false);
    expect(links.takeDue(LATER_MS)).toEqual([]);
    links.onSpare('x', true, SOON_MS);
    expect(links.takeDue(SOON_MS)).toEqual([]);
    expect(links.nextMs(SOON_MS)).toBeGreaterThan(SOON_MS);
    expect(links.takeDue(LATER_MS)).toEqual(['x']);
  });

  it('it stays if one of the pages needs it again, or never says that it does not', () => {
    links.setOwn('x', true, 0);
    links.onSpare('x', true, 0);
    links.onSpare('x', false, SOON_MS);
    expect(links.takeDue(LATER_MS)).toEqual([]);
    links.onSpare('x', true, LATER_MS);
    expect(links.takeDue(LATER_MS)).toEqual([]);
    links.forget('x');
    expect(links.nextMs(LATER_MS)).toBeNull();
  });
});
