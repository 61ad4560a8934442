import type { Message } from '../../../../src/core/message.ts';
import type { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { IdleJudge } from './judge.ts';
import { nodesOf, type IdleRoom, type IdleVisit } from './room.ts';
import type { NodeTap } from './wiretap.ts';

interface Stage {
  readonly room: IdleRoom;
  readonly judge: IdleJudge;
  readonly wiretap: NodeTap;
}

/** Starts a fault, and returns the function that ends it. */
type Inject = (victim: IdleVisit, stage: Stage, forMs: number) => () => unknown;

const NOTHING = (): void => undefined;

export const FAULTS = {
  close: (victim, stage) => end(victim, stage, () => victim.tab.closeWithGoodbye()),
  // Ends the tab without a goodbye, which only the signaling server and the tab's own browser notice.
  crash: (victim, stage) => end(victim, stage, () => victim.tab.close()),
  'worker-crash': (victim, { judge }) => {
    judge.fateOf(victim).mayLose = true;
    victim.tab.worker?.crash();
    return NOTHING;
  },
  'worker-hang': ({ tab }) => freeze(tab.workers.map(({ thread }) => thread)),
  'tab-hang': ({ tab }) => freeze([tab.page, ...tab.workers.map(({ thread }) => thread)]),
  // Puts the device to sleep, which also stops its monotonic clock.
  sleep: ({ tab: { browser } }, { room, judge }) => {
    for (const visit of tabsOf(room, [browser])) judge.fateOf(visit).mayLose = true;
    browser.sleep();
    return () => browser.wake();
  },
  'sleep-with-clock': ({ tab: { browser } }, { room }) => {
    const tabs = tabsOf(room, [browser]).map(({ tab }) => tab);
    const threads = tabs.flatMap(({ page, workers }) => [page, ...workers.map(({ thread }) => thread)]);
    const ends = [cut(room, [browser]), freeze(threads)];
    return () => ends.forEach((each) => each());
  },
  'cut-off': ({ tab }, { room }) => cut(room, [tab.browser]),
  'cut-off-with-leader': (victim, { room, judge }) => {
    judge.leaderFaults += 1;
    return cut(room, [victim.tab.browser, (room.leader ?? victim).tab.browser]);
  },
  'cut-from-leader': (victim, stage) => {
    const leader = stage.room.leader ?? victim;
    const joins = ({ from, to }: Message, one: IdleVisit, other: IdleVisit): boolean =>
      runs(one, from) && runs(other, to);
    return hold(
      [victim, leader],
      stage,
      (sent) => joins(sent, victim, leader) || joins(sent, leader, victim),
    );
  },
  mute: (victim, stage) => hold([victim], stage, ({ from }) => runs(victim, from)),
  deaf: (victim, stage) => {
    if (victim === stage.room.leader) stage.judge.onUnmeasuredSilence();
    return hold([victim], stage, ({ to }) => runs(victim, to));
  },
  stall: ({ tab: { browser } }, { room }, forMs) => {
    browser.stalledUntil = room.now + Math.min(forMs, room.draw([200, 3000]));
    return NOTHING;
  },
  'slow-link': ({ tab: { browser } }, { room }) => {
    const addedMs = room.draw([50, 500]);
    browser.extraDelayMs += addedMs;
    return () => (browser.extraDelayMs -= addedMs);
  },
  newcomer: ({ tab }, { room }) => {
    const opened = room.open(room.openTab(room.draw([0, 1]) === 0 ? tab.browser : undefined));
    return () => opened;
  },
} satisfies Record<string, Inject>;

export type IdleFault = keyof typeof FAULTS;

function tabsOf(room: IdleRoom, browsers: readonly SimBrowser[]): IdleVisit[] {
  return room.visits.filter(({ tab }) => browsers.includes(tab.browser));
}

function runs({ tab }: IdleVisit, member: string): boolean {
  return nodesOf(tab).some(({ raft }) => raft.id === member);
}

function end(victim: IdleVisit, { room, judge }: Stage, close: () => void): () => unknown {
  judge.fateOf(victim).mayLose = true;
  room.visits = room.visits.filter((visit) => visit !== victim);
  close();
  return async () => {
    victim.tab.crash();
    // Excuse lost locks, because the node restarts if its member was removed while the tab was closed.
    judge.fateOf(await room.open(victim.tab)).mayLose = true;
  };
}

function freeze(threads: readonly Thread[]): () => void {
  for (const thread of threads) thread.freeze();
  return () => threads.forEach((thread) => thread.thaw());
}

/** Partitions `side` from the other browsers, but not from the signaling server. Returns a function that heals it. */
function cut(room: IdleRoom, side: readonly SimBrowser[]): () => void {
  const others = [...room.browsers].filter((browser) => !side.includes(browser));
  for (const { blocked } of side) for (const other of others) blocked.add(other);
  return () => side.forEach(({ blocked }) => blocked.clear());
}

function hold(ends: readonly IdleVisit[], stage: Stage, isHeld: (message: Message) => boolean): () => void {
  const fates = ends.map((visit) => stage.judge.fateOf(visit));
  const release = stage.wiretap.hold(isHeld);
  // Count this as a leader fault, because a leader that can send but not receive must step down before it is replaced.
  if (ends.some((visit) => visit === stage.room.leader)) stage.judge.leaderFaults += 1;
  for (const fate of fates) fate.isInDoubt = true;
  return () => {
    release();
    for (const fate of fates) Object.assign(fate, { isInDoubt: false, hadAt: stage.room.now });
  };
}
