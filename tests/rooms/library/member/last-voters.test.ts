import { expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

async function reopen(tabs: SimTabs, { tab }: OpenTab): Promise<OpenTab> {
  const opened = await tabs.open(tabs.openTab(tab.browser));
  await tabs.sleep(5000);
  return opened;
}

async function close(tabs: SimTabs, { tab }: OpenTab): Promise<void> {
  tab.closeWithGoodbye();
  await tabs.sleep(2000);
}

/** C is closed while A and B leave together. One of them keeps the cluster. */
async function leaveWithoutThird(tabs: SimTabs) {
  const [a, b, c] = await tabs.gather('abc');
  await close(tabs, c);
  await Promise.all([a.cluster.leave(), b.cluster.leave()]);
  const isKeptByA = (await a.tab.listClusters({ app: 'test' })).length > 0;
  return isKeptByA ? { last: a, name: 'A', gone: b, c } : { last: b, name: 'B', gone: a, c };
}

it.each([1, 2, 3])(
  'the third voter learns from a departed member which voter is needed, and remembers it (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const { last, name, gone, c } = await leaveWithoutThird(tabs);
        let third = await reopen(tabs, c);
        expect(third.cluster.status.outage).toMatchObject({ missing: ['A', 'B'], needed: 1 });
        const returned = await reopen(tabs, gone);
        expect(third.cluster.status.outage).toEqual({ cause: 'others-left', missing: [name], needed: 1 });
        await close(tabs, returned);
        await close(tabs, third);
        third = await reopen(tabs, c);
        expect(third.cluster.status.message).toMatch(`Tab ${name} has left.`);

        // A newer log outdates the hint.
        const needed = await reopen(tabs, last);
        await third.cluster.put('dish', 'Salad');
        const again = await reopen(tabs, gone);
        await tabs.sleep(35_000);
        await close(tabs, again);
        await close(tabs, needed);
        await tabs.sleep(5000);
        expect(third.cluster.status.outage?.missing).toEqual([name, 'D']);
      },
      { seed },
    )(),
);

it(
  'a tab learns about an unknown voter from the member that left last',
  inTabs(async (tabs) => {
    const [a, b, c] = await tabs.gather('abc');
    await close(tabs, c);
    await a.cluster.leave();
    const [d] = await tabs.gather('d');
    await b.cluster.leave();
    await close(tabs, d);
    const third = await reopen(tabs, c);
    await reopen(tabs, b);
    await reopen(tabs, a);
    expect(third.cluster.status.outage).toMatchObject({ missing: ['D'], needed: 1 });
    await reopen(tabs, d);
    await third.cluster.put('dish', 'Salad');
  }),
);

it(
  'the last-voters hint does not prevent startAnew() from using the tab’s own replica',
  inTabs(async (tabs) => {
    const { gone, c } = await leaveWithoutThird(tabs);
    const third = await reopen(tabs, c);
    const returned = await reopen(tabs, gone);
    await third.cluster.startAnew();
    await returned.cluster.startAnew();
    await returned.cluster.put('dish', 'Salad');
    expect((await third.cluster.get('dish'))?.value).toBe('Salad');
  }),
);

it.each(['{', '{"lastTerm":99,"lastIndex":99}'])('the corrupt hint %s is ignored', (text) =>
  inTabs(async (tabs) => {
    const { gone, c } = await leaveWithoutThird(tabs);
    const { localStorage } = gone.tab.browser;
    localStorage.set(
      [...localStorage.keys()].find((key) => key.endsWith('/last-voters')) ?? expect.fail(),
      text,
    );
    const third = await reopen(tabs, c);
    expect((await reopen(tabs, gone)).cluster.status.phase).toBe('joining');
    expect(third.cluster.status.outage?.missing).toEqual(['A', 'B']);
  })(),
);
