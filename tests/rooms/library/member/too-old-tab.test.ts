import { expect, it, onTestFinished, vi } from 'vitest';
import { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import type { Mesh } from '../../../../src/tab/mesh/mesh.ts';
import { CAPABILITIES } from '../../../../src/tab/mesh/messages/messages.ts';
import { ControlChannel } from '../../../../src/tab/mesh/remote/control-channel.ts';
import { SimBrowser } from '../../../../src/rooms/simulated-browser/device/browser.ts';
import { rawGuest } from '../../../support/sim-guests.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const TOO_OLD = 'Another tab runs a much older version of the app and cannot connect. Reload that tab.';

/** Makes the pages with these hosts greet without `updates`. Returns the list of the other pages' greetings. */
function greetAsTooOld(oldHosts: WeakSet<object>): object[] {
  const greetings: object[] = [];
  const original = Object.getOwnPropertyDescriptor(ControlChannel.prototype, 'hello');
  const spy = vi.spyOn(ControlChannel.prototype, 'hello', 'get').mockImplementation(function (
    this: ControlChannel,
  ) {
    const hello = original?.get?.call(this) as object;
    const { host } = Reflect.get(this, 'context') as { host: object };
    if (oldHosts.has(host)) return { ...hello, reads: CAPABILITIES.filter((each) => each !== 'updates') };
    greetings.push(hello);
    return hello;
  });
  onTestFinished(() => spy.mockRestore());
  return greetings;
}

/** Returns a tab that greets as a release before 1.0.0 while `isOld` is true. */
function createOldTab(tabs: SimTabs, browser = new SimBrowser(tabs.time, tabs.options.diskMs)) {
  const hosts = new WeakSet<object>();
  class OldTab extends SimTab {
    isOld = true;
    readonly greetingsOfOthers = greetAsTooOld(hosts);

    protected override createMesh(...parts: ConstructorParameters<typeof Mesh>): Mesh {
      if (this.isOld) hosts.add(parts[2]);
      return super.createMesh(...parts);
    }
  }
  return new OldTab(tabs, browser);
}

/** Reopens a member in a tab that is too old. */
async function downgrade(tabs: SimTabs, { tab }: OpenTab) {
  tab.crash();
  const old = createOldTab(tabs, tab.browser);
  return { old, cluster: (await tabs.open(old)).cluster };
}

it.each(['another browser', 'the same browser'])(
  'a tab of %s that is too old does not join, is named as the cause, and joins after a reload',
  (place) =>
    inTabs(async (tabs) => {
      const [{ tab, cluster }] = await tabs.gather('a');
      const old = createOldTab(tabs, place === 'the same browser' ? tab.browser : undefined);
      const refused = await tabs.open(old);
      await tabs.sleep(10_000);
      const { length } = old.greetingsOfOthers;
      await tabs.sleep(50_000);
      await cluster.put('k', 'v');
      expect(cluster.status).toMatchObject({ phase: 'ready', message: TOO_OLD, failedConnections: 0 });
      expect(cluster.status.members).toHaveLength(1);
      expect(tab.notices).toEqual([expect.stringContaining('before 1.0.0')]);
      expect(refused.cluster.status.phase).toBe('joining');
      // No path to it opens again.
      expect(old.greetingsOfOthers).toHaveLength(length);
      expect((await cluster.diagnose()).links).toMatchObject([{ state: 'failed' }]);

      old.closeWithGoodbye();
      old.isOld = false;
      expect(await (await tabs.open(old)).cluster.get('k')).toMatchObject({ value: 'v' });
      expect(cluster.status.message).toBeNull();
    })(),
);

it(
  'a voter that is too old casts no vote, and neither side is advised to start anew',
  inTabs(async (tabs) => {
    const [a, b, c] = await tabs.gather('abc');
    const { term } = a.tab.worker?.replica?.raft ?? expect.unreachable();
    c.tab.crash();
    const { cluster } = await downgrade(tabs, b);
    await tabs.sleep(120_000);
    expect(a.tab.worker?.replica?.raft.term).toBe(term);
    for (const { status } of [a.cluster, cluster])
      expect(status).toMatchObject({ phase: 'no-quorum', advice: 'follow-message' });
    expect(a.cluster.status.message).toContain(TOO_OLD);
  }),
);

it(
  'a guest that does not number its connections is refused for its version',
  inTabs(async (tabs) => {
    const [{ cluster }] = await tabs.gather('a');
    const guest = await rawGuest(tabs, await cluster.invite({ read: [] }), { connection: undefined });
    await tabs.sleep(1000);
    expect(guest.received).toEqual([{ type: 'refused', reason: 'version' }]);
  }),
);
