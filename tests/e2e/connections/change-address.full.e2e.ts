import { agreedLeader, directTo, expect, Tab, test } from '../support/fixtures.ts';
import { ip, isOwnNetwork, repeatInOwnNetwork } from '../support/own-network.ts';

declare global {
  interface Window {
    /** The states of the path of every connection that the page has made. */
    iceStates: string[];
  }
}

/** Runs in the page before all else. */
function recordIceStates(): void {
  window.iceStates = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      this.addEventListener('iceconnectionstatechange', () => window.iceStates.push(this.iceConnectionState));
    }
  };
}

/** The interface that scripts/netns.sh makes. */
function changeAddress(): void {
  ip('address', 'flush', 'dev', 'tabraft0');
  ip('address', 'add', '10.77.0.2/24', 'dev', 'tabraft0');
  ip('route', 'replace', 'default', 'dev', 'tabraft0');
}

test('two tabs whose IP address changes can write again before ICE declares their connection failed', async ({
  otherBrowser,
  server,
}) => {
  test.skip(!isOwnNetwork, 'the test below runs this one in a network of its own');
  const tabs: Tab[] = [];
  let url = server.url;
  // Tabs of one browser would find another way.
  for (let opened = 0; opened < 2; opened += 1) {
    const tab = await Tab.open(await otherBrowser(), url, (page) => page.addInitScript(recordIceStates));
    await tab.ready();
    url = await tab.link();
    tabs.push(tab);
  }
  for (const tab of tabs) await directTo(tab, 1);
  const leader = await agreedLeader(tabs);
  const follower = tabs.find((tab) => tab !== leader);
  changeAddress();
  // Only the leader can confirm a write of the other tab.
  expect(await follower?.put('key', 'written', 60_000)).toMatchObject({ outcome: 'ok' });
  expect(await leader.get('key')).toEqual({ outcome: 'ok', value: 'written' });
  for (const tab of tabs) {
    // The relay may have carried that write.
    await directTo(tab, 1);
    const states = await tab.page.evaluate(() => window.iceStates);
    expect(states.filter((state) => state === 'connected').length).toBeGreaterThan(1);
    expect(states).not.toContain('failed');
  }
});

repeatInOwnNetwork('change-address');
