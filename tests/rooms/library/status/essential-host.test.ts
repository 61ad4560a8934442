import { expect, it } from 'vitest';
import { visit } from '../../../support/sim-guests.ts';
import { inTabs, type OpenTab } from '../../../support/sim-tabs.ts';

it(
  'the only host is essential while a guest is connected, and reports each change',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    const link = await cluster.invite({ read: ['public/'] });
    await tabs.sleep(30_000);
    const seen = [cluster.status.isEssential];
    cluster.addEventListener('change', () => seen.push(cluster.status.isEssential));

    const first = await visit(tabs, link);
    const second = await visit(tabs, link);
    await Promise.all([first.guest.ready(), second.guest.ready()]);
    expect(seen).toEqual([false, true]);
    first.tab.closeWithGoodbye();
    await tabs.sleep(30_000);
    expect(seen).toEqual([false, true]);
    second.tab.crash();
    await tabs.sleep(60_000);
    expect(seen).toEqual([false, true, false]);
  }),
);

it.each([
  ['a', 0, true],
  ['aa', 0, false],
  ['aa', 1, false],
  ['ab', 0, true],
  ['ab', 1, false],
  ['abc', 0, false],
])(
  'in browsers %s, `isEssential` of tab %i says whether a guest loses the room with it: %s',
  (letters, at, is) =>
    inTabs(async (tabs) => {
      const all: OpenTab[] = await tabs.gather(letters);
      const { cluster, tab } = all[at] ?? expect.unreachable();
      const { guest } = await visit(tabs, await cluster.invite({ read: ['public/'] }));
      await guest.ready();
      await tabs.sleep(5000);
      expect(cluster.status.isEssential).toBe(is);
      tab.closeWithGoodbye();
      await tabs.sleep(30_000);
      expect(guest.status.hasQuorum).toBe(!is);
    })(),
);

it(
  'a host becomes essential when the other tab of its browser closes',
  inTabs(async (tabs) => {
    const [first, second] = await tabs.gather('aa');
    const { guest } = await visit(tabs, await first.cluster.invite({ read: ['public/'] }));
    await guest.ready();
    first.tab.closeWithGoodbye();
    await tabs.sleep(30_000);
    expect(second.cluster.status.isEssential).toBe(true);
  }),
);
