import { expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

/** Records each advice that the tab shows from now on, however briefly. */
function recordAdvice({ cluster }: OpenTab): Set<string | null> {
  const shown = new Set<string | null>();
  cluster.addEventListener('change', () => shown.add(cluster.status.advice));
  return shown;
}

async function stopServer(tabs: SimTabs): Promise<void> {
  tabs.links.stopServer(() => undefined);
  await tabs.sleep(1000);
}

function reload(tabs: SimTabs, { tab }: OpenTab): Promise<OpenTab> {
  tab.closeWithGoodbye();
  return tabs.open(tab);
}

// The lengths cover one period of the tabs' retries, so that either tab is the first to reach the server again.
it.each([14_000, 15_000, 16_000, 17_000, 18_000])(
  'a voter’s reload during a server outage of %i ms never makes the other tab advise starting anew',
  (outageMs) =>
    inTabs(async (tabs) => {
      const [voter, other] = await tabs.gather('ab');
      await tabs.sleep(3000);
      const shown = recordAdvice(other);
      await stopServer(tabs);
      await tabs.sleep(1500);
      await reload(tabs, voter);
      await tabs.sleep(outageMs);
      expect(other.cluster.status).toMatchObject({
        advice: 'follow-message',
        message: expect.stringContaining('The signaling server cannot be used') as string,
      });
      tabs.links.startServer();
      await tabs.until(() => other.cluster.status.phase === 'ready');
      expect(shown).not.toContain('start-anew');
    })(),
);

it.each([14_000, 15_000, 16_000, 17_000, 18_000])(
  'a tab that has reloaded during a server outage of %i ms waits for the voter to reach the server too',
  (outageMs) =>
    inTabs(async (tabs) => {
      const [, former] = await tabs.gather('ab');
      await stopServer(tabs);
      await tabs.sleep(1500);
      const other = await reload(tabs, former);
      const shown = recordAdvice(other);
      await tabs.sleep(outageMs);
      tabs.links.startServer();
      await tabs.until(() => other.cluster.status.phase === 'ready');
      expect(shown).not.toContain('start-anew');
    })(),
);

it(
  'a tab advises starting anew once the server is back and does not list the voter',
  inTabs(async (tabs) => {
    const [voter, other] = await tabs.gather('ab');
    await stopServer(tabs);
    voter.tab.closeWithGoodbye();
    await tabs.sleep(15_000);
    tabs.links.startServer();
    await tabs.sleep(12_000);
    expect(other.cluster.status.advice).toBe('start-anew');
    // A proxy that cuts the socket later is no outage, so the tab does not wait for the others again.
    tabs.links.reset(other.tab.page, 'server');
    await tabs.sleep(1000);
    expect(other.cluster.status.advice).toBe('start-anew');
  }),
);

it(
  'a new keeper advises starting anew only once the old keeper has had time to reach the server',
  inTabs(async (tabs) => {
    const [keeper] = await tabs.gather('Ka');
    keeper.tab.closeWithGoodbye();
    const { cluster } = await tabs.open(tabs.openTab(), true);
    await tabs.until(() => cluster.status.advice === 'start-anew');
    await stopServer(tabs);
    expect(cluster.status.advice).toBe('wait');
    tabs.links.startServer();
    await tabs.until(() => cluster.status.signaling === 'connected');
    await tabs.sleep(5000);
    expect(cluster.status.advice).toBe('wait');
    await tabs.until(() => cluster.status.advice === 'start-anew');
  }),
);
