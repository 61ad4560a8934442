import { expect, it } from 'vitest';
import type { TabAnnouncement } from '../../../../../src/rooms/library/contract/room-contract.ts';
import { Roster } from '../../../../../src/rooms/library/worker/voters/roster.ts';
import { id } from '../../../../support/core-cluster.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

const B = id('B');
const C = id('C');
const STAYS: TabAnnouncement = { wish: 'stay', ageMs: 0, stored: [], closed: [] };
const isMember = (): boolean => true;

function rig(): { clock: ManualClock; roster: Roster } {
  const clock = new ManualClock();
  return { clock, roster: new Roster(id('A'), clock) };
}

it('a roster detects each page’s first announcement, and records its intent and age', () => {
  const { clock, roster } = rig();
  const isFirst = ['one', 'one', 'two'].map((page) =>
    roster.onAnnouncement(B, page, { ...STAYS, ageMs: 300 }),
  );
  expect(isFirst).toEqual([true, false, true]);
  expect([roster.intentOf(B), roster.intentOf(C), roster.openedAt(B)]).toEqual([
    'stay',
    null,
    clock.now() - 300,
  ]);
});

it('a goodbye is timed from its first arrival, and is ignored for a connected member', () => {
  const { clock, roster } = rig();
  expect(roster.onGoodbye(id('A'), null)).toBe(false);
  roster.onLinks([C], isMember);
  expect([B, C, id('A')].map((member) => roster.onGoodbye(member, null))).toEqual([true, false, false]);
  clock.advance(40);
  roster.onGoodbye(B, null);
  expect([roster.closedForMs(B), roster.closedForMs(C)]).toEqual([40, null]);
});

it.each([
  ['the same page', 'one', null, 500],
  ['an earlier page', 'zero', 'stay', 0],
])(
  'a new link counts as a new tab only if the current page said goodbye (goodbye from %s)',
  (_, page, intent, openedAfterMs) => {
    const { clock, roster } = rig();
    const began = clock.now();
    roster.onAnnouncement(B, 'one', STAYS);
    roster.onGoodbye(B, page);
    clock.advance(500);
    roster.onLinks([B], isMember);
    expect([roster.intentOf(B), roster.openedAt(B) - began, roster.closedForMs(B)]).toEqual([
      intent,
      openedAfterMs,
      null,
    ]);
  },
);

it('a roster forgets a disconnected non-member after a minute', () => {
  const { clock, roster } = rig();
  const all = [B, C, id('D')];
  for (const member of all) roster.onAnnouncement(member, 'page', STAYS);
  const intentsAfter = (ms: number): unknown[] => {
    clock.advance(ms);
    roster.onLinks([B], (member) => member === C);
    return all.map((member) => roster.intentOf(member));
  };
  expect(intentsAfter(60_000)).toEqual(['stay', 'stay', 'stay']);
  expect(intentsAfter(1)).toEqual(['stay', 'stay', null]);
});

it('a replica is spare while a connected tab that is staying reports it as closed', () => {
  const { roster } = rig();
  roster.onAnnouncement(B, 'page', { ...STAYS, closed: [C] });
  expect([roster.isSpareCopy(C), roster.closedForMs(C)]).toEqual([false, 0]);
  roster.onLinks([B], isMember);
  expect([roster.isSpareCopy(C), roster.isSpareCopy(B)]).toEqual([true, false]);
  roster.onAnnouncement(B, 'page', { ...STAYS, closed: [C], wish: 'yield' });
  expect(roster.isSpareCopy(C)).toBe(false);
});

it('a leaving browser’s replicas are spare for a minute, which includes sleep, unless they return', () => {
  const clock = new ManualClock();
  let sleptMs = 0;
  const roster = new Roster(id('A'), Object.assign(clock, { deviceNow: () => clock.now() + sleptMs }));
  roster.onAnnouncement(B, 'page', { ...STAYS, closed: [C], wish: 'leave' });
  roster.onGoodbye(B, 'page');
  expect([roster.isSpareCopy(B), roster.isSpareCopy(C)]).toEqual([true, true]);
  roster.onAnnouncement(B, 'next', STAYS);
  const leaversAfter = (ms: number): string[] => {
    sleptMs = ms;
    return roster.leavers;
  };
  expect([59_999, 60_000, -60_000].map(leaversAfter)).toEqual([[C], [], []]);
});

it('a member that reconnects often waits longer for promotion, until it has stayed for two minutes', () => {
  const { clock, roster } = rig();
  const probationMs = (): number => {
    roster.setAway(B, true);
    roster.setAway(B, false);
    let ms = 0;
    for (; ms < 60_000 && !roster.isSteady(B); ms += 1000) clock.advance(1000);
    return ms;
  };
  expect(Array.from({ length: 4 }, probationMs)).toEqual([0, 10_000, 30_000, 30_000]);
  clock.advance(90_000);
  expect(probationMs()).toBe(0);
});

it('a link counts as flaky only if the same page reconnects', () => {
  const { roster } = rig();
  roster.onAnnouncement(B, 'one', STAYS);
  expect([false, true, false, false, true].map((isAway) => roster.setAway(B, isAway))).toEqual([
    false,
    false,
    true,
    false,
    false,
  ]);
  roster.onAnnouncement(B, 'two', STAYS);
  expect([true, false].map((isAway) => roster.setAway(B, isAway))).toEqual([false, false]);
});

it('a member that is reported as away twice has not returned', () => {
  const { roster } = rig();
  roster.onAnnouncement(B, 'one', STAYS);
  roster.setAway(B, true);
  expect(roster.setAway(B, true)).toBe(false);
  expect(roster.setAway(B, false)).toBe(true);
});

it('members belong to the same browser if their lists of stored replicas overlap', () => {
  const { roster } = rig();
  const browsers = (): number => new Set(Array.from('BCDE', (name) => roster.browserOf(id(name)))).size;
  roster.onAnnouncement(B, 'b', { ...STAYS, stored: [B, C] });
  expect(browsers()).toBe(3);
  roster.onAnnouncement(id('D'), 'd', { ...STAYS, stored: [C, id('D')] });
  expect([browsers(), roster.browserOf(id('E'))]).toEqual([2, id('E')]);
});

it('another tab’s leave counts as recent for 30 seconds', () => {
  const { clock, roster } = rig();
  roster.onAnnouncement(B, 'page', { ...STAYS, wish: 'leave' });
  clock.advance(29_999);
  expect(roster.hasSeenRecentLeave).toBe(true);
  clock.advance(1);
  expect(roster.hasSeenRecentLeave).toBe(false);
});

it.each([
  ['leave', null],
  ['stay', 'stay'],
] as const)('a tab that wants to %s makes the intent of its crashed sibling %s', (wish, intent) => {
  const { roster } = rig();
  roster.onLinks([B, C], isMember);
  roster.onAnnouncement(C, 'c', STAYS);
  roster.onAnnouncement(B, 'b', { ...STAYS, wish, closed: [C] });
  expect(roster.intentOf(C)).toBe(intent);
});

it('a member whose page reloads twice must wait for a vote', () => {
  const { roster } = rig();
  for (const isSteady of [true, false]) {
    roster.onLinks([], isMember);
    roster.onGoodbye(B, null);
    roster.onLinks([B], isMember);
    expect(roster.isSteady(B)).toBe(isSteady);
  }
});

it('a change of the links does not reset the age of a tab that stayed open', () => {
  const { clock, roster } = rig();
  const openedAt = clock.now();
  roster.onLinks([B], isMember);
  clock.advance(500);
  roster.onLinks([B, C], isMember);
  expect(roster.openedAt(B)).toBe(openedAt);
});

it('each announcement keeps a stranger’s record for another minute', () => {
  const { clock, roster } = rig();
  roster.onAnnouncement(B, 'page', STAYS);
  clock.advance(61_000);
  roster.onAnnouncement(B, 'page', STAYS);
  roster.onLinks([], () => false);
  expect(roster.intentOf(B)).toBe('stay');
});
