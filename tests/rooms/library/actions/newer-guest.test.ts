import { afterEach, expect, it, vi } from 'vitest';
import { stateOf } from '../../../../src/rooms/keeper/room-state.ts';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { NEWER_GUEST_TOPIC } from '../../../../src/rooms/library/addon.ts';
import { Topics } from '../../../../src/tab/supervisor/topics.ts';
import { add, openWith } from '../../../support/sim-actions.ts';
import { visitWith } from '../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const OLD = { version: 1, actions: { add } };
const NEW = { ...OLD, version: 2 };
const QUIET = { phase: 'ready', advice: null, message: null };
const TOLD = {
  phase: 'ready',
  advice: 'follow-message',
  message: expect.stringContaining('A guest reports a newer version') as string,
};
const REFUSED = { code: 'older-tabs', outcome: 'failed' };

async function openRoom(tabs: SimTabs) {
  const executor = await openWith(tabs, OLD);
  await executor.run('add', 'n');
  const other = await openWith(tabs, OLD);
  const link = await other.cluster.invite({ actions: ['add'] });
  return { executor, other, link, statuses: () => [executor.cluster.status, other.cluster.status] };
}

afterEach(() => vi.restoreAllMocks());

it(
  'all members are notified of a newer guest until one of them runs its version',
  inTabs(async (tabs) => {
    const { other, link, statuses } = await openRoom(tabs);
    await (await visitWith(tabs, link, OLD)).run('add', 'n');
    await visitWith(tabs, await other.cluster.invite({ read: [''] }), NEW);
    await tabs.sleep(5000);
    expect(statuses()).toMatchObject([QUIET, QUIET]);

    const { run } = await visitWith(tabs, link, NEW);
    await tabs.sleep(5000);
    expect(statuses()).toMatchObject([TOLD, TOLD]);

    withActions(other.cluster, NEW);
    await tabs.sleep(5000);
    expect(statuses()).toMatchObject([{ advice: 'reload' }, QUIET]);
    expect(await run('add', 'n')).toBe(3);
  }),
);

it(
  'a false report blocks no call, and does not affect the advice after a reload or a real deploy',
  inTabs(async (tabs) => {
    const { executor, other, link } = await openRoom(tabs);
    const liar = await visitWith(
      tabs,
      link,
      { ...OLD, version: 1_000_000 },
      tabs.openTab(executor.tab.browser),
    );
    await tabs.until(() => other.cluster.status.advice === 'follow-message');
    other.tab.closeWithGoodbye();
    const { cluster, run } = await openWith(tabs, OLD, other.tab);
    await cluster.ready();
    const advice = new Set<unknown>();
    cluster.addEventListener('change', ({ status }) => advice.add(status.advice));
    await expect(liar.run('add', 'n')).rejects.toMatchObject(REFUSED);
    await tabs.sleep(5000);
    expect(await run('add', 'n')).toBe(2);
    expect(await (await visitWith(tabs, link, OLD)).run('add', 'n')).toBe(3);
    expect(await cluster.diagnose()).toMatchObject({ ...TOLD, actions: { highestVersion: 1 } });
    expect(advice).not.toContain('reload');

    withActions(executor.cluster, NEW);
    await tabs.sleep(5000);
    expect(cluster.status.advice).toBe('reload');
  }),
);

it(
  'reports cost one message a second, and expire five minutes after the last one',
  inTabs(async (tabs) => {
    const { link, statuses } = await openRoom(tabs);
    const guests = await Promise.all(
      [2, 3, 4, 5].map((version) => visitWith(tabs, link, { ...OLD, version })),
    );
    await tabs.sleep(5000);
    const send = vi.spyOn(Topics.prototype, 'send');
    for (let second = 0; second < 10; second += 1) {
      for (const { run } of guests) await expect(run('add', 'n')).rejects.toMatchObject(REFUSED);
      await tabs.sleep(1000);
    }
    expect(send.mock.calls.filter(([, topic]) => topic === NEWER_GUEST_TOPIC).length).toBeLessThanOrEqual(10);

    for (const { guest } of guests) await guest.close();
    await tabs.sleep(295_000);
    expect(statuses()).toMatchObject([TOLD, TOLD]);
    await tabs.sleep(10_000);
    expect(statuses()).toMatchObject([QUIET, QUIET]);
  }),
);

it(
  'the keeper command does not ask its operator to reload',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open(tabs.openTab(), true);
    withActions(cluster, { version: 1, actions: {} });
    await visitWith(tabs, await cluster.invite({ actions: ['add'] }), NEW);
    await tabs.sleep(5000);
    expect(cluster.status).toMatchObject(TOLD);
    expect(stateOf(await cluster.diagnose(), 'some')).toEqual({ state: 'ready', message: null });
  }),
);
