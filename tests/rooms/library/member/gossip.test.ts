import { expect, it } from 'vitest';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { Survivors } from '../../../../src/rooms/library/successors/survivors.ts';

type Message = Parameters<Survivors['onMessage']>[1];

const PAGES = ['a', 'b', 'c'];
const FIRST = '1'.repeat(22);
const SECOND = '2'.repeat(22);

/** Three tabs with a quorum. `spread` gives messages to the first one, and returns how many the tabs then send. */
function createTabs() {
  const clock = { time: 0, now: () => clock.time, deviceNow: () => clock.time };
  const queue: [from: string, to: string, message: Message][] = [];
  const tabs = new Map(
    PAGES.map((self) => {
      const items = new Map<string, string>();
      const browserStorage = {
        getItem: (key: string) => items.get(key) ?? null,
        setItem: (key: string, value: string) => items.set(key, value),
        removeItem: (key: string) => items.delete(key),
      };
      const mesh = {
        connectedPages: () => PAGES.filter((page) => page !== self),
        isPresent: (page: string) => PAGES.includes(page),
        hasGreeted: () => true,
        send: (to: string, message: Message) => queue.push([self, to, message]) > 0,
      };
      const lineage = new Lineage({ clock, browserStorage } as never, 'cluster');
      return [self, { lineage, survivors: new Survivors({ clock, mesh, run: { lineage } } as never) }];
    }),
  );
  const spread = (messages: readonly Message[]): number => {
    queue.length = 0;
    for (const message of messages) queue.push(['z', 'a', message]);
    for (const [from, to, message] of queue) {
      if (queue.length > 1000) break;
      tabs.get(to)?.survivors.onMessage(from, message);
      tabs.get(to)?.lineage.onQuorum();
    }
    return queue.length - messages.length;
  };
  return { clock, tabs, spread };
}

it('each tab forwards two successor announcements once, and suppresses duplicates for a while', () => {
  const messages = [FIRST, SECOND].map((secret): Message => ({
    type: 'successor',
    secret,
    base: null,
    isLive: false,
  }));
  const { clock, tabs, spread } = createTabs();
  expect(spread(messages)).toBe(2 * 3 * 2);
  expect([...tabs.values()].map(({ lineage }) => lineage.isForked)).toEqual([true, true, true]);
  expect(spread(messages)).toBe(0);
  clock.time += 11_000;
  expect(spread(messages)).toBe(2 * 3 * 2);
});
