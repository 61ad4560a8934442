import type { WriteResult } from '../../../src/lab/model/api.ts';
import {
  agreedLeader,
  connectedTo,
  directTo,
  expect,
  openCluster,
  Tab,
  test,
  goTo,
  searchEvents,
  openMembers,
} from '../support/fixtures.ts';
import { hasInterface } from '../support/loopback.ts';
import { shareCluster } from '../support/shared-cluster.ts';

// Its tabs are opened when a test first asks for them, so the tests that share them come last.
const cluster = shareCluster();

test('data channels that are lost during transfer to the worker are replaced', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 2);
  const third = await Tab.open(context, server.url, async (page) => {
    await page.addInitScript(watchConnections);
    await page.addInitScript(loseChannels, 2);
  });
  // The tab is connected much earlier, over its fallbacks. Each of its first two connections has lost its channel.
  const firstStates = () =>
    third.page.evaluate(() => window.connections.slice(0, 2).map(({ signalingState }) => signalingState));
  await expect.poll(firstStates).toEqual(['closed', 'closed']);
  expect(await third.page.evaluate(() => window.lostChannels)).toBe(2);
  await directTo(third, 2);
  await expectToWriteFor(third, tabs);
});

/** What it writes reaches the others. */
async function expectToWriteFor(writer: Tab, readers: readonly Tab[]): Promise<void> {
  await writer.ready();
  expect(await writer.put('reached', 'yes')).toMatchObject({ outcome: 'ok' });
  for (const tab of readers) expect(await tab.get('reached')).toEqual({ outcome: 'ok', value: 'yes' });
}

declare global {
  interface Window {
    lostChannels: number;
    /** The connections that the page has created since `watchConnections`. */
    connections: RTCPeerConnection[];
    /** Each resolves once the page has checked that its worker has taken a channel. */
    channelChecks: Promise<void>[];
  }
}

/** Runs in the page. */
function watchConnections(): void {
  const TAKEN_TIMEOUT_MS = 10_000; // as in src/tab/mesh/remote/remote.ts
  const later = window.setTimeout.bind(window);
  window.channelChecks = [];
  window.setTimeout = ((handler: TimerHandler, delayMs?: number, ...given: unknown[]) => {
    const timer = later(handler, delayMs, ...given);
    // Timers with one delay fire in the order of their start.
    if (delayMs === TAKEN_TIMEOUT_MS)
      window.channelChecks.push(new Promise((resolve) => later(resolve, delayMs)));
    return timer;
  }) as typeof setTimeout;
  window.connections = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      window.connections.push(this);
    }
  };
}

/** Runs in the page before all else: so many channels are transferred to where nobody takes them. */
function loseChannels(most: number): void {
  const nowhere = new MessageChannel().port1;
  window.lostChannels = 0;
  MessagePort.prototype.postMessage = new Proxy(Reflect.get(MessagePort.prototype, 'postMessage'), {
    apply(send, port: MessagePort, message: unknown[]) {
      const isLost = hasChannel(message[1]) && window.lostChannels < most;
      if (isLost) window.lostChannels += 1;
      Reflect.apply(send, isLost ? nowhere : port, message);
    },
  });
  const hasChannel = (transfer: unknown): boolean =>
    Array.isArray(transfer) && transfer[0] instanceof RTCDataChannel;
}

test('peers do not signal a tab through the server before it has joined the signaling room', async ({
  context,
  server,
}) => {
  let rejected = 0;
  const open = async (delayMs: number): Promise<Tab> => {
    const tab = await Tab.open(context, server.url, (page) =>
      page.routeWebSocket(/signaling/, (socket) => {
        const up = socket.connectToServer();
        socket.onMessage((message) => void setTimeout(() => up.send(message), delayMs));
        up.onMessage((message) => {
          if (message.includes('no-such-peer')) rejected += 1;
          socket.send(message);
        });
      }),
    );
    await tab.ready();
    return tab;
  };
  const tabs = [await open(0), await open(0), await open(300)];
  for (const tab of tabs) await connectedTo(tab, 2);
  expect(rejected).toBe(0);
});

test('a tab finds the other tabs of its browser even if the signaling server never responds', async ({
  context,
  server,
}) => {
  const tabs = await openCluster(context, server.url, 2);
  const third = await Tab.open(context, server.url, (page) =>
    page.routeWebSocket(/signaling/, () => undefined),
  );
  await expect(third.page.getByRole('button', { name: 'Signaling server offline' })).toBeVisible();
  await expectToWriteFor(third, tabs);
});

test('an ICE server URL that the browser rejects is reported, and tabs still connect', async ({
  context,
  server,
}) => {
  // The configuration rejects this URL, so add it where the page creates its connections.
  await context.addInitScript(() => {
    window.RTCPeerConnection = class extends RTCPeerConnection {
      constructor(configuration?: RTCConfiguration) {
        super({ ...configuration, iceServers: [{ urls: 'stun:127.0.0.1:99999' }] });
      }
    };
  });
  const tabs = await openCluster(context, server.url, 3);
  const rejections: number[] = [];
  for (const tab of tabs) {
    // A circuit may open before a page has announced itself within the browser.
    await expect
      .poll(async () => (await tab.status()).peers.map(({ channel }) => channel))
      .toEqual(['local', 'local']);
    const { counters } = await tab.status();
    const rejected = counters['refused-connection'] ?? 0;
    rejections.push(rejected);
    await tab.show();
    const notices = await searchEvents(tab.page, 'Refused (connection): the browser cannot create it');
    if (rejected > 0) await expect(notices.first()).toBeVisible();
  }
  // Of two tabs one dials.
  expect(rejections.filter((rejected) => rejected > 0)).toHaveLength(2);
  expect(await tabs[2]?.put('key', 'value')).toMatchObject({ outcome: 'ok' });
});

test('without any network interface three tabs form a cluster within their browser', async ({
  context,
  server,
}) => {
  // loopback.waiting.full.e2e.ts runs this test where there is none.
  test.skip(hasInterface, 'this machine has a network interface');
  const tabs = await openCluster(context, server.url, 3);
  const ids = (await Promise.all(tabs.map((tab) => tab.status()))).map((status) => status.memberId);
  const expectLocal = async (): Promise<void> => {
    for (const tab of tabs) {
      await expect
        .poll(async () => (await tab.status()).peers.map(({ channel }) => channel))
        .toEqual(['local', 'local']);
    }
  };
  await expectLocal();
  for (const [position, tab] of tabs.entries()) {
    expect(await tab.put(`key-${position}`, 'written')).toMatchObject({ outcome: 'ok' });
    await tab.reload();
    expect((await tab.ready()).memberId).toBe(ids[position]);
    await expectLocal();
    expect(await tab.get(`key-${position}`)).toEqual({ outcome: 'ok', value: 'written' });
  }
});

test('the page’s buttons isolate the leader and heal the partition', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const { name, term } = await leader.status();
  const rest = tabs.filter((tab) => tab !== leader);
  await leader.show();
  await openMembers(leader.page);
  await leader.page.getByRole('button', { name: `Isolate ${name}` }).click();
  const lost = putOnceRulesAreInForce(leader, 2);
  for (const tab of tabs) {
    await expect.poll(() => tab.page.evaluate(() => window.tabraft.faults.list())).toHaveLength(2);
  }
  const successor = await agreedLeader(rest);
  expect((await successor.status()).term).toBeGreaterThan(term);
  expect(await successor.put('kept', '1')).toMatchObject({ outcome: 'ok' });
  expect((await lost).outcome).toBe('unknown');
  await expect(leader.page.locator('.say')).toContainText(`${name} is cut off.`);

  await leader.page
    .locator('tabraft-members')
    .getByRole('button', { name: `Heal ${name}`, exact: true })
    .click();
  await agreedLeader(tabs);
  await expect
    .poll(async () => {
      const [first, ...others] = await Promise.all(tabs.map((tab) => tab.log()));
      return others.every((log) => JSON.stringify(log) === JSON.stringify(first));
    })
    .toBe(true);
  for (const tab of tabs) {
    expect(await tab.get('kept')).toEqual({ outcome: 'ok', value: '1' });
    expect(await tab.get('lost')).toEqual({ outcome: 'ok', value: null });
  }
});

/** At once, from within the page: a leader that hears from nobody soon leads no more, and then takes no write. */
async function putOnceRulesAreInForce({ page }: Tab, rules: number): Promise<WriteResult> {
  return page.evaluate(async (count) => {
    while ((await window.tabraft.faults.list()).length < count)
      await new Promise((resolve) => setTimeout(resolve, 10));
    // Its response comes behind them.
    await window.tabraft.status();
    return window.tabraft.raft.put('lost', 'never', { timeoutMs: 1500 });
  }, rules);
}

test('the node controls pause, resume and restart a node, and start an election', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const rest = tabs.filter((tab) => tab !== leader);
  const [challenger] = rest;
  if (challenger === undefined) throw new Error('three tabs');

  await leader.page.evaluate(() => window.tabraft.node.pause());
  expect(await leader.put('paused', 'x')).toMatchObject({ outcome: 'failed', code: 'not-running' });
  await agreedLeader(rest);
  await leader.page.evaluate(() => window.tabraft.node.resume());
  await agreedLeader(tabs);

  const { memberId } = await challenger.status();
  await challenger.page.evaluate(() => window.tabraft.node.restart());
  expect((await challenger.ready()).memberId).toBe(memberId);
  const follower = tabs.find((tab) => tab !== challenger) ?? leader;
  await agreedLeader(tabs);
  // Who leads is known with the leader's first message, which may come before the log that it tells of: and with a
  // shorter log than the voters', a candidate is rejected (§5.4.1).
  await expect
    .poll(
      async () => new Set((await Promise.all(tabs.map((tab) => tab.status()))).map((s) => s.lastIndex)).size,
    )
    .toBe(1);
  await follower.page.evaluate(() => window.tabraft.node.campaign());
  await expect.poll(async () => (await follower.status()).role).toBe('leader');
  expect(await challenger.put('after', 'all')).toMatchObject({ outcome: 'ok' });
});

test('a tab whose node has crashed keeps its connections, and another tab restarts the node', async () => {
  const [, second, third] = await cluster.tabs();
  await second.page.evaluate(() => window.tabraft.node.crash());
  await second.page.evaluate(watchConnections);
  await third.page.addInitScript(watchConnections);
  await third.reload();
  await third.ready();
  await third.show();
  await goTo(third.page, 'Faults');
  await expect(third.page.getByRole('button', { name: 'Restart: B has crashed' })).toBeVisible();
  const states = (tab: Tab): Promise<string[]> =>
    tab.page.evaluate(() => window.connections.map(({ signalingState }) => signalingState));
  // A page checks each new connection once: the second tab has one to the third, and the third has two.
  for (const [tab, count] of [
    [second, 1],
    [third, 2],
  ] as const)
    await expect
      .poll(() => tab.page.evaluate(() => window.channelChecks.length))
      .toBeGreaterThanOrEqual(count);
  const before = [await states(second), await states(third)];
  expect(before.map((each) => each.filter((state) => state === 'stable').length)).toEqual([1, 2]);
  for (const tab of [second, third]) await tab.page.evaluate(() => Promise.all(window.channelChecks));
  expect([await states(second), await states(third)]).toEqual(before);
  await third.page.evaluate(() => window.tabraft.node.restart('B'));
  expect(await second.ready()).toMatchObject({ name: 'B' });
});

test('the next tab to open takes over a crashed node’s member from the original page', async () => {
  const tabs = await cluster.tabs();
  const [observer, , crashed] = tabs;
  const { name, memberId } = await crashed.status();
  await crashed.page.evaluate(() => window.tabraft.node.crash());
  const next = await Tab.open(cluster.browser, cluster.server.url);
  expect((await next.ready()).memberId).toBe(memberId);

  await expect.poll(async () => (await crashed.status()).stoppedReason).toContain('another tab');
  // The page that has given way stays connected, without a name and without a link between nodes.
  const peers = async (): Promise<string[]> =>
    (await observer.status()).peers
      .map((peer) => `${peer.name === null ? 'page' : 'member'} ${peer.state}`)
      .sort();
  await expect.poll(peers).toEqual(['member connected', 'member connected', 'page connecting']);
  await observer.page.evaluate((member) => window.tabraft.node.pause(member ?? ''), name);
  expect(await next.put('paused', 'x')).toMatchObject({ outcome: 'failed', code: 'not-running' });
  await observer.page.evaluate((member) => window.tabraft.node.resume(member ?? ''), name);

  const rule = { id: 'twice', kind: 'duplicate' } as const;
  await crashed.page.evaluate((set) => window.tabraft.faults.set(set), rule);
  await expect.poll(() => observer.page.evaluate(() => window.tabraft.faults.list())).toMatchObject([rule]);
  await crashed.page.evaluate(() => window.tabraft.faults.clear());

  // What it would find in its place is not its own to wipe.
  const wiped = crashed.page.evaluate(() => window.tabraft.node.wipe());
  await expect(wiped).rejects.toThrow(/no longer runs that member/);
  expect((await crashed.ready()).members).toHaveLength(4);
  await next.page.close();
});

test('the cluster survives an outage of the signaling server', async () => {
  const tabs = await cluster.tabs();
  const [, , third] = tabs;
  await cluster.server.stop();
  for (const tab of tabs) {
    await tab.show();
    await expect(tab.page.getByRole('button', { name: 'Signaling server offline' })).toBeVisible();
    expect(await tab.put('alone', 'still works')).toMatchObject({ outcome: 'ok' });
  }
  await cluster.server.start();
  const fourth = await Tab.open(cluster.browser, cluster.server.url);
  await fourth.ready();
  await third.reload();
  await third.ready();
  expect(await third.get('alone')).toEqual({ outcome: 'ok', value: 'still works' });
  for (const tab of [...tabs, fourth]) {
    await connectedTo(tab, 3);
    await tab.show();
    await expect(tab.page.getByRole('button', { name: 'Signaling server offline' })).toHaveCount(0);
  }
});
