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

const page = (memberId: string | null, isConnected = false): KnownPage => ({
  page: `page of ${memberId}`,
  memberId,
  isConnected,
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
  it('all tabs in a small cluster are linked to each other', () => {
    const few = others('m').slice(-8);
    expect(needsOf('m', few)(SOON_MS)).toHaveLength(8);
  });

  it('a voter needs links to all tabs, and a learner only to the voters', () => {
    expect(needsOf('a', others('a'))(SOON_MS)).toHaveLength(12);
    expect(needsOf('m', others('m', 'a'))(SOON_MS)).toEqual(['a', 'b', 'c']);
    expect(needsOf('m', others('m', 'abcdef'))(LATER_MS)).toEqual(['a', 'b', 'c']);
  });

  it('a new tab waits for the voters to dial it, unless they cannot be notified that it joined', () => {
    const strangers = others('new').map(() => page(null));
    const needs = needsOf('new', strangers, []);
    expect(needs(SOON_MS)).toEqual([]);
    expect(needs(SOON_MS, false)).toHaveLength(13);
    expect(needs(LATER_MS)).toHaveLength(13);
  });

  it('if there is no voter, learners connect to some other tabs', () => {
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

  it('voters need links to all members and unidentified tabs, but not to observers', () => {
    expect(neededBy('a', FULL)).toHaveLength(12);
    const topology = new Topology('a', false);
    topology.setMembers(MEMBERS, FULL);
    topology.observe(known('a'), 0);
    expect(topology.needs(page(null), true, LATER_MS)).toBe(true);
  });

  it('an observer needs links to its parent and two non-voters as backup parents', () => {
    const needed = neededBy('observer 7', { ...FULL, parent: 'a' });
    expect(needed).toHaveLength(3);
    expect(needed.filter((id) => id !== null && 'abc'.includes(id))).toEqual(['a']);
  });

  it('observers choose different backup parents, which spreads the load', () => {
    const counts = new Map<string | null, number>();
    for (const self of observers)
      for (const id of neededBy(self, { ...FULL, parent: 'a' })) counts.set(id, (counts.get(id) ?? 0) + 1);
    counts.delete('a');
    expect(counts.size).toBeGreaterThan(20);
    expect(Math.max(...counts.values())).toBeLessThan(8);
  });

  it('a tab without a parent also tries pages whose members it does not know', () => {
    const topology = new Topology('new', false);
    topology.setMembers([], { ...FULL, isRefused: true });
    const pages = observers.map((name) => ({ ...page(null), page: name }));
    topology.observe(pages, 0);
    expect(pages.filter((one) => topology.needs(one, true, LATER_MS))).toHaveLength(8);
  });

  it('a tab without a parent tries to connect to eight other tabs', () => {
    expect(neededBy('new', { ...FULL, isRefused: true }, [])).toHaveLength(8);
  });
});

describe('a connection that is not needed', () => {
  let links: SpareLinks;
  beforeEach(() => (links = new SpareLinks()));

  it('is closed after a delay if neither page needs it', () => {
    expect(links.setOwn('x', true, 0)).toBe(true);
    expect(links.setOwn('x', true, SOON_MS)).toBe(false);
    expect(links.takeDue(LATER_MS)).toEqual([]);
    links.onSpare('x', true, SOON_MS);
    expect(links.takeDue(SOON_MS)).toEqual([]);
    expect(links.nextMs(SOON_MS)).toBeGreaterThan(SOON_MS);
    expect(links.takeDue(LATER_MS)).toEqual(['x']);
  });

  it('stays open if one page needs it again, or never declares it unneeded', () => {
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
