import { describe, expect, it, vi } from 'vitest';
import { NODE_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { LEASE_TTL_MS } from '../../../../../src/node/session/lease.ts';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { Holder } from '../../../../support/lock-holder.ts';
import { inTabs, type OpenTab } from '../../../../support/sim-tabs.ts';

const hold = ({ cluster }: OpenTab, ...given: [options?: object, name?: string]) =>
  new Holder(cluster.locks, ...given);
const lead = ({ tab }: OpenTab) =>
  tab.worker?.replica?.driver.request(
    { kind: 'transfer', to: tab.worker.replica.raft.id },
    3000,
    () => undefined,
  );

describe('a lock holder', () => {
  const faults: Record<string, (tab: SimTab) => unknown> = {
    'its device goes offline': (tab) => (tab.browser.isOffline = true),
    'its site data is cleared': (tab) => tab.browser.clearSiteData(),
    'its storage is closed': (tab) => tab.browser.storage.close(),
    'its worker crashes': (tab) => tab.worker?.crash(),
    'its worker hangs': (tab) => tab.worker?.thread.freeze(),
    'its worker hangs and its clock is set back': (tab) => {
      tab.worker?.thread.freeze();
      tab.browser.epochMs -= 3_600_000;
    },
    'its page returns from the cache': (tab) => tab.dispatch('restored'),
  };
  for (const [what, fault] of Object.entries(faults))
    it(
      `is aborted before the next one starts, if ${what}`,
      inTabs(async (tabs) => {
        const [leader, follower] = await tabs.openThree();
        const first = hold(follower);
        const { token, signal } = await first.granted;
        const second = hold(leader);
        fault(follower.tab);
        expect((await second.granted).token).toBeGreaterThan(token);
        expect(first.isAborted).toBe(true);
        expect(await first.ended).toBe(signal.reason);
        expect(signal.reason).toMatchObject({ name: 'AbortError' });
      }),
    );

  it(
    'is aborted a second before its lease ends, and not much earlier',
    inTabs(async (tabs) => {
      const [leader] = await tabs.openThree();
      const holder = hold(leader);
      await holder.granted;
      leader.tab.worker?.thread.freeze();
      await tabs.sleep(8000);
      expect(holder.isAborted).toBe(false);
      await tabs.sleep(1000);
      expect(holder.isAborted).toBe(true);
    }),
  );

  it(
    'sees the abort after a sleep, on its first read of the signal or through the abort event',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      const polling = hold(follower);
      const throwing = hold(follower, {}, 'b');
      const listening = hold(follower, {}, 'c');
      const [first, second] = await Promise.all([polling.granted, throwing.granted, listening.granted]);
      second.signal.throwIfAborted();
      follower.tab.browser.sleep();
      await hold(leader).granted;
      follower.tab.browser.isOffline = true;
      follower.tab.browser.wake();
      expect(first.signal.aborted).toBe(true);
      expect(() => second.signal.throwIfAborted()).toThrow('lost the lock');
      await tabs.sleep(450);
      expect(listening.isAborted).toBe(true);
    }),
  );

  it(
    'keeps its lock through a subsecond sleep, a leader change, a blocked page and a small clock jump',
    inTabs(async (tabs) => {
      const [, follower, next] = await tabs.openThree();
      const holder = hold(follower, { ifAvailable: true });
      const { signal } = await holder.granted;
      const { browser, page } = follower.tab;
      browser.sleep();
      await tabs.sleep(900);
      browser.wake();
      lead(next);
      await tabs.sleep(LEASE_TTL_MS);
      expect(next.cluster.status.role).toBe('leader');
      page.freeze();
      await tabs.sleep(2 * LEASE_TTL_MS);
      page.thaw();
      await tabs.sleep(1000);
      browser.epochMs -= 900;
      await tabs.sleep(LEASE_TTL_MS);
      expect(await holder.release()).toBe('released');
      await tabs.sleep(2 * LEASE_TTL_MS);
      expect(signal.aborted).toBe(false);
    }),
  );

  it(
    'learns that its lock was stolen',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      const holder = hold(follower);
      const { token } = await holder.granted;
      expect((await hold(leader, { steal: true }).granted).token).toBeGreaterThan(token);
      expect(await holder.ended).toMatchObject({
        name: 'AbortError',
        message: 'Somebody else has taken the lock.',
      });
      expect(holder.isAborted).toBe(true);
    }),
  );

  it(
    'is aborted by close(), and the next holder does not wait for the lease to expire',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      const holder = hold(leader);
      const waiting = hold(leader);
      await holder.granted;
      const next = hold(follower);
      await follower.cluster.locks.query();
      const closing = leader.cluster.close();
      expect(holder.isAborted).toBe(true);
      await closing;
      expect([await holder.ended, await waiting.ended]).toMatchObject([
        { name: 'AbortError' },
        { name: 'AbortError' },
      ]);
      expect(await hold(leader).ended).toMatchObject({ code: 'closed', outcome: 'failed' });
      await tabs.sleep(100);
      expect([next.calls.length, waiting.calls.length]).toEqual([1, 0]);
    }),
  );

  it(
    'gets its result although the release cannot be confirmed',
    inTabs(async (tabs) => {
      const [, follower] = await tabs.openThree();
      const holder = hold(follower);
      await holder.granted;
      follower.tab.worker?.thread.freeze();
      expect(await holder.release()).toBe('released');
    }),
  );

  it(
    'can fence writes with any lock name',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      for (const name of ['', '\ud800']) {
        const fenced = await cluster.locks.request(name, async ({ token }) => {
          expect(await cluster.locks.request('\ufffd', { ifAvailable: true }, Boolean)).toBe(true);
          return cluster.transact({ if: [{ lock: name, token }] });
        });
        expect(fenced.applied).toBe(true);
      }
      expect(await cluster.locks.request('x'.repeat(65_536), Boolean)).toBe(true);
      await expect(cluster.locks.request('x'.repeat(65_537), Boolean)).rejects.toThrow(
        'at most 65536 characters',
      );
    }),
  );
});

describe('a lock', () => {
  it(
    'is granted to tabs in request order',
    inTabs(async (tabs) => {
      const [a, b, c] = await tabs.openThree();
      const first = hold(a);
      const { token } = await first.granted;
      const second = hold(b);
      await b.cluster.locks.query();
      const third = hold(c);
      expect(await hold(c, { ifAvailable: true }).granted).toBeNull();
      await tabs.sleep(3 * LEASE_TTL_MS);
      expect([second.calls, third.calls]).toEqual([[], []]);
      await first.release();
      const next = (await second.granted).token;
      expect([next > token, third.calls]).toEqual([true, []]);
      await second.release();
      expect((await third.granted).token).toBeGreaterThan(next);
    }),
  );

  it(
    'is freed ten seconds after its tab disappears, and the old token becomes invalid',
    inTabs(async (tabs) => {
      const [, gone, other] = await tabs.openThree();
      const old = await hold(gone).granted;
      const closedAt = tabs.time.now;
      gone.tab.close();
      const next = await hold(other).granted;
      expect((tabs.time.now - closedAt) / 1000).toBeCloseTo(10, 0);
      for (const { token } of [old, next])
        expect(await other.cluster.transact({ if: [{ lock: 'job', token }] })).toMatchObject({
          applied: token === next.token,
        });
    }),
  );

  it(
    'is freed soon after its tab disappears, however often the leader changes',
    inTabs(async (tabs) => {
      const [first, gone, other] = await tabs.openThree();
      await hold(gone).granted;
      const waiting = hold(other);
      gone.tab.close();
      for (const next of [other, first, other]) {
        await tabs.sleep(3000);
        lead(next);
      }
      await tabs.sleep(7000);
      expect(waiting.calls).toHaveLength(1);
    }),
  );

  it(
    'is released although the first release is lost',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      await follower.cluster.put('here', 'yes', { ephemeral: true });
      const holder = hold(follower);
      await holder.granted;
      follower.tab.browser.isOffline = true;
      tabs.links.reset(follower.tab.page);
      await holder.release();
      await tabs.sleep(500);
      follower.tab.browser.isOffline = false;
      await hold(leader).granted;
      expect(await leader.cluster.get('here')).not.toBeNull();
    }),
  );
});

describe('a lock request', () => {
  it(
    'waits without a leader, while one with ifAvailable fails',
    inTabs(async (tabs) => {
      const host = await tabs.open();
      const guest = await tabs.open();
      await guest.cluster.get('ready');
      host.tab.crash();
      const waiting = hold(guest);
      const impatient = hold(guest, { ifAvailable: true }, 'other');
      expect(await impatient.ended).toMatchObject({ code: 'no-leader', outcome: 'failed' });
      await expect(guest.cluster.locks.query()).rejects.toMatchObject({
        code: 'no-leader',
        outcome: 'failed',
      });
      await tabs.sleep(30_000);
      await tabs.open(host.tab);
      await waiting.granted;
      expect(await guest.cluster.locks.query()).toMatchObject({ held: [{ name: 'job' }], pending: [] });
    }),
  );

  it(
    'that was aborted without a leader is never sent',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      follower.tab.browser.isOffline = true;
      const abort = new AbortController();
      hold(follower, { signal: abort.signal });
      abort.abort();
      await tabs.sleep(6000);
      const requested = vi.spyOn(leader.tab.worker?.replica?.values.locks ?? { request: vi.fn() }, 'request');
      follower.tab.browser.isOffline = false;
      await hold(follower).granted;
      await leader.cluster.locks.query(); // A follower may apply its own request before the leader does.
      expect(requested).toHaveBeenCalledOnce();
    }),
  );

  it(
    'with ifAvailable leaves no lock behind when its outcome is unknown',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      await follower.cluster.put('here', 'yes', { ephemeral: true });
      follower.tab.browser.isOffline = true;
      expect(await hold(follower, { ifAvailable: true }).ended).toMatchObject({
        code: 'timed-out',
        outcome: 'failed',
      });
      follower.tab.browser.isOffline = false;
      await tabs.sleep(2000);
      expect(await leader.cluster.locks.query()).toEqual({ held: [], pending: [] });
    }),
  );

  it(
    'with ifAvailable fails when the worker hangs',
    inTabs(async (tabs) => {
      const only = await tabs.open();
      only.tab.worker?.thread.freeze();
      expect(await hold(only, { ifAvailable: true }).ended).toMatchObject({
        code: 'timed-out',
        outcome: 'failed',
      });
    }),
  );

  it(
    'keeps its position among its tab’s requests through a long partition',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      const holder = hold(leader);
      await holder.granted;
      const waiting = [hold(follower), hold(follower)];
      await follower.cluster.locks.query();
      follower.tab.browser.isOffline = true;
      for (let count = 0; count < 3; count += 1) {
        waiting.push(hold(follower));
        await tabs.sleep(7000);
      }
      follower.tab.browser.isOffline = false;
      await tabs.sleep(LEASE_TTL_MS);
      expect(waiting.flatMap(({ calls }) => calls)).toEqual([]);
      expect((await leader.cluster.locks.query()).pending).toHaveLength(5);
      for (const each of [holder, ...waiting]) expect(await each.release()).toBe('released');
    }),
  );

  it(
    'does not start its callback on a grant that arrives after a long sleep',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      const first = hold(leader);
      await first.granted;
      const sleeper = hold(follower);
      await follower.cluster.locks.query();
      follower.tab.page.freeze();
      await first.release();
      await tabs.sleep(500);
      follower.tab.browser.sleep();
      const third = hold(leader);
      await third.granted;
      follower.tab.browser.wake();
      follower.tab.page.thaw();
      await tabs.sleep(3000);
      expect(sleeper.calls).toEqual([]);
      await third.release();
      await sleeper.granted;
    }),
  );

  it(
    'starts after the next renewal if the clock was set forward',
    inTabs(async (tabs) => {
      const only = await tabs.open();
      await hold(only).release();
      only.tab.browser.epochMs += 3_600_000;
      expect((await hold(only).granted).signal.aborted).toBe(false);
    }),
  );

  it(
    'is granted once, at whatever moment of a restart it is made',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      await hold(leader, {}, 'taken').granted;
      const denied = hold(follower, { ifAvailable: true }, 'taken');
      await denied.granted;
      follower.tab.browser.storage.close();
      const requests = [];
      for (let count = 0; count < 45; count += 1) {
        requests.push(hold(follower).release());
        await tabs.sleep(8);
      }
      expect(await Promise.all(requests)).toEqual(Array(45).fill('released'));
      expect([await denied.release(), denied.calls]).toEqual(['released', [null]]);
      expect(await leader.cluster.locks.query()).toMatchObject({ held: [{ name: 'taken' }], pending: [] });
    }),
  );

  it(
    'rejects when the node stops permanently',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      await hold(leader).granted;
      const waiting = hold(follower);
      follower.tab.browser.clearSiteData();
      const stopped = { name: 'ClusterError', code: 'not-running', outcome: 'failed' };
      expect([await waiting.ended, await hold(follower).ended]).toMatchObject([stopped, stopped]);
    }),
  );

  it(
    'is granted even if the grant arrives in a snapshot',
    inTabs(
      async (tabs) => {
        const [leader, follower] = await tabs.openThree();
        const holder = hold(leader);
        await holder.granted;
        const waiting = hold(follower);
        await follower.cluster.locks.query();
        follower.tab.browser.isOffline = true;
        await holder.release();
        for (let count = 0; count < 70; count += 1) await leader.cluster.put('a', String(count));
        tabs.links.reset(follower.tab.page);
        follower.tab.browser.isOffline = false;
        await waiting.granted;
      },
      {
        config: {
          ...NODE_DEFAULTS,
          limits: { ...NODE_DEFAULTS.limits, snapshotEntries: 20, retainedEntries: 1 },
        },
      },
    ),
  );
});

describe('an ephemeral key', () => {
  it(
    'lives as long as its tab, and ten seconds longer',
    inTabs(async (tabs) => {
      const [, gone, { cluster }] = await tabs.openThree();
      await gone.cluster.put('online', 'yes', { ephemeral: true });
      await tabs.sleep(4 * LEASE_TTL_MS);
      gone.tab.close();
      await tabs.sleep(LEASE_TTL_MS / 2);
      expect(await cluster.get('online')).not.toBeNull();
      await tabs.sleep(LEASE_TTL_MS / 2 + 500);
      expect(await cluster.get('online')).toBeNull();
    }),
  );

  it(
    'is deleted on close(), even if its write was not awaited',
    inTabs(async (tabs) => {
      const [leader, { cluster }] = await tabs.openThree();
      await Promise.all([cluster.put('online', 'yes', { ephemeral: true }), cluster.close()]);
      expect(await leader.cluster.get('online')).toBeNull();
    }),
  );

  it(
    'can be set again as soon as its tab sees the deletion after a sleep',
    inTabs(async (tabs) => {
      const [, { cluster, tab }] = await tabs.openThree();
      await cluster.put('online', 'yes', { ephemeral: true });
      tab.browser.sleep();
      await tabs.sleep(2 * LEASE_TTL_MS);
      tab.browser.wake();
      expect(await cluster.get('online')).toBeNull();
      await cluster.put('online', 'again', { ephemeral: true });
    }),
  );

  it(
    'costs 24 log entries a minute while the room is active, and none once it is deleted',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const { revision } = await cluster.put('online', 'yes', { ephemeral: true });
      for (let second = 0; second < 61; second += 1)
        await Promise.all([cluster.get('online'), tabs.sleep(1000)]);
      expect(await cluster.delete('online')).toEqual({ revision: revision + 25 });
      await tabs.sleep(60_000);
      expect(await cluster.put('a', '1')).toEqual({ revision: revision + 26 });
    }),
  );
});
