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

// The delays cover one period of the pings.
it.each([0, 2500, 5000, 7500])(
  'a tab does not advise starting anew if the server falls silent after %i ms and the voter reloads',
  (delayMs) =>
    inTabs(async (tabs) => {
      const [voter, other] = await tabs.gather('ab');
      await tabs.sleep(3000 + delayMs);
      const shown = recordAdvice(other);
      tabs.links.silenceServer();
      await reload(tabs, voter);
      await tabs.sleep(16_000);
      expect(other.cluster.status).toMatchObject({ advice: 'follow-message', signaling: 'lost' });
      expect(shown).not.toContain('start-anew');
    })(),
);

it(
  'a tab asks the server again in each outage, and does not rely on an answer from before the voter could return',
  inTabs(async (tabs) => {
    const [former, other] = await tabs.gather('ab');
    former.tab.closeWithGoodbye();
    await tabs.until(() => other.cluster.status.advice === 'start-anew');
    const voter = await tabs.open(former.tab);
    await tabs.until(() => other.cluster.status.phase === 'ready');
    const shown = recordAdvice(other);
    voter.tab.closeWithGoodbye();
    await tabs.sleep(3000);
    tabs.links.silenceServer();
    await tabs.open(voter.tab);
    await tabs.sleep(20_000);
    expect(shown).not.toContain('start-anew');
  }),
);

// In the shortest outage, only a ping times out. The others cover one period of the attempts that hang.
it.each([4000, 40_000, 50_000, 60_000])(
  'after a silent outage of %i ms, a tab waits for a voter whose attempt to connect hangs',
  (outageMs) =>
    inTabs(async (tabs) => {
      const [voter, other] = await tabs.gather('ab');
      const shown = recordAdvice(other);
      voter.tab.closeWithGoodbye();
      await tabs.sleep(1000);
      tabs.links.silenceServer();
      await tabs.sleep(outageMs - 1000);
      await tabs.open(voter.tab);
      await tabs.sleep(11_000);
      tabs.links.startServer();
      await tabs.until(() => other.cluster.status.phase === 'ready');
      expect(shown).not.toContain('start-anew');
    })(),
);

it.each([
  ['a ping', 0],
  ['opening a socket', 1000],
])('a tab waits 31 seconds for the others after %s has timed out, but only once', (_name, refusedMs) =>
  inTabs(async (tabs) => {
    const [voter, { cluster }] = await tabs.gather('ab');
    const isConnected = (): boolean => cluster.status.signaling === 'connected';
    const timeAdvice = async (): Promise<number> => {
      tabs.links.startServer();
      await tabs.until(isConnected);
      const since = tabs.time.now;
      await tabs.until(() => cluster.status.advice === 'start-anew');
      return Math.round((tabs.time.now - since) / 1000);
    };
    voter.tab.closeWithGoodbye();
    await tabs.until(() => cluster.status.advice === 'start-anew');
    if (refusedMs > 0) await stopServer(tabs);
    tabs.links.silenceServer();
    await tabs.until(() => !isConnected());
    await tabs.sleep(5 * refusedMs);
    tabs.links.startServer();
    await tabs.until(isConnected);
    // A short outage in the grace period does not shorten it.
    await stopServer(tabs);
    expect(await timeAdvice()).toBeOneOf([29, 30]);
    await stopServer(tabs);
    expect(await timeAdvice()).toBe(6);
  })(),
);

// The delays cover one period of the pings.
it.each([0, 3000, 6000])('a voter that closes after %i ms is given up after ten seconds', (delayMs) =>
  inTabs(async (tabs) => {
    const [voter, { cluster }] = await tabs.gather('ab');
    await tabs.sleep(delayMs);
    voter.tab.closeWithGoodbye();
    await tabs.until(() => !cluster.status.hasQuorum);
    await tabs.sleep(10_100);
    expect(cluster.status.advice).toBe('start-anew');
  })(),
);
