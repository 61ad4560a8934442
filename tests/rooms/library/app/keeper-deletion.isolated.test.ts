import { afterEach, expect, it, vi } from 'vitest';
import { KEEPER_HOOK, type KeeperHook } from '../../../../src/rooms/library/keep.ts';
import { inTabs, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const APP = { app: 'test', signaling: '/signaling' };

afterEach(() => vi.unstubAllGlobals());

const setHook = (hook: KeeperHook) => vi.stubGlobal(Symbol.for(KEEPER_HOOK), hook);
const secretOf = ({ cluster }: OpenTab) => cluster.invitation.slice('#c='.length);

it.each([
  ['is still open in another page', () => Promise.resolve()],
  [
    'was hidden before a crash that lost the request',
    async (tabs: SimTabs, keeper: OpenTab) => {
      const { browser } = keeper.tab;
      const secret = secretOf(keeper);
      await keeper.cluster.close();
      await browser.openCatalog(tabs.openTab(browser).page, APP.app).redirect(secret, secret);
    },
  ],
])('a keeper hands over no vote when it erases a room that %s', (_, prepare) =>
  inTabs(async (tabs) => {
    setHook({ open: (opening) => opening.asAsked() });
    const [member, keeper] = await tabs.gather('aK');
    await tabs.until(() => votersIn(member) === 'B');
    await prepare(tabs, keeper);
    setHook({
      open: (opening) => opening.erase(secretOf(member)).then(() => Promise.reject(new Error('erased'))),
    });
    const tab = tabs.openTab(keeper.tab.browser);
    const invitation = member.cluster.invitation;
    await expect(tab.openCluster({ ...APP, invitation })).rejects.toThrow('erased');
    await tabs.sleep(10_000);
    expect([votersIn(member), member.cluster.status.outage?.cause]).toEqual(['B', 'keeper-away']);
    expect(await tab.listClusters({ app: APP.app })).toEqual([]);
  })(),
);
