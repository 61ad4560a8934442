import { describe, expect, it, vi } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import type { LiveScope } from '../../../../../src/tab/api/types.ts';
import type { Guest } from '../../../../../src/rooms/library/guest.ts';
import type { Cluster } from '../../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';
import { frameOf, framesIn, VIEW_KINDS } from '../../../../support/view-frames.ts';

const DISHES = { prefix: 'dish/' };
const RIGHTS = { read: ['dish/'], presence: ['people'], label: 'Friends' };

/** A host with a salad, and the browser of a guest. */
class Party {
  readonly tab: SimTab;
  readonly storage: Map<string, string>;
  readonly warnings: string[] = [];

  private constructor(
    private readonly tabs: SimTabs,
    readonly host: Cluster,
    public link: string,
  ) {
    this.tab = tabs.openTab();
    this.storage = this.tab.browser.localStorage;
  }

  static async start(tabs: SimTabs): Promise<Party> {
    const { cluster } = await tabs.open();
    await cluster.put('dish/1', '"salad"');
    return new Party(tabs, cluster, await cluster.invite(RIGHTS));
  }

  get cacheKeys(): string[] {
    return [...this.storage.keys()].filter((key) => key.startsWith('tabraft/guest-cache'));
  }

  async open(cache = true, tab = this.tab): Promise<Guest<unknown>> {
    tab.crash();
    const logger = ({ message }: { message: string }): void => void this.warnings.push(message);
    return (await visit(this.tabs, this.link, tab, { cache, logger })).guest;
  }

  /** Opens a guest, and waits until its views are cached. */
  async browse(scopes: LiveScope[] = [DISHES], tab = this.tab): Promise<Guest<unknown>> {
    const guest = await this.open(true, tab);
    const views = scopes.map((scope) => guest.live(scope));
    await this.tabs.until(() => views.every((view) => view.getSnapshot().loaded));
    await this.tabs.sleep(300);
    return guest;
  }

  /** What a view shows after a reload, before any time has passed. */
  async firstFrame(scope: LiveScope = DISHES): Promise<string> {
    const guest = await this.open();
    const frame = frameOf(guest.live(scope).getSnapshot());
    await guest.close();
    return frame;
  }
}

function atParty(body: (party: Party, tabs: SimTabs) => Promise<void>): () => Promise<void> {
  return inTabs(async (tabs) => body(await Party.start(tabs), tabs));
}

describe.each(VIEW_KINDS)('for a guest with a cache, %s', (_, live) => {
  it(
    'shows its last entries without a network, until a member replaces them',
    atParty(async (party, tabs) => {
      const first = await party.open();
      const before = framesIn(live(first, DISHES));
      await tabs.until(() => before.length === 2);
      await party.host.put('dish/2', '"soup"');
      await tabs.until(() => before.length === 3);
      await first.close();
      expect(before).toEqual(['', 'loaded salad', 'loaded salad soup']);
      await party.host.transact({ then: [{ delete: 'dish/2' }, { put: 'dish/3', value: '"cake"' }] });

      party.tab.browser.isOffline = true;
      const guest = await party.open();
      const view = live(guest, DISHES);
      const frames = framesIn(view);
      const [entry] = view.getSnapshot().entries;
      expect(guest.status).toMatchObject({ phase: 'joining', invitation: RIGHTS });
      await tabs.sleep(3000);
      party.tab.browser.isOffline = false;
      await tabs.until(() => view.getSnapshot().loaded);
      expect(frames).toEqual(['stale salad soup', 'loaded salad cake']);
      expect(view.getSnapshot().entries[0]).toBe(entry);
    }),
  );

  it(
    'does not revert from its cache to a lagging member’s older data',
    inTabs(async (tabs) => {
      const [host, lagging] = await tabs.gather('ab');
      await host.cluster.put('dish/1', '"salad"');
      const link = await host.cluster.invite(RIGHTS);
      await tabs.sleep(1000);
      const { browser } = lagging.tab;
      const { guest } = await visit(tabs, link, tabs.openTab(browser), { cache: true });
      // The same guest has a tab at each member.
      for (const [key, value] of browser.localStorage)
        if (key.includes('guest')) host.tab.browser.localStorage.set(key, value);
      const other = await visit(tabs, link, tabs.openTab(host.tab.browser), { cache: true });
      live(other.guest, DISHES);
      await tabs.sleep(12_000);
      browser.linkDelaysMs.set(host.tab.browser, 2000);
      await host.cluster.put('dish/1', '"soup"');
      await tabs.sleep(400);
      for (const [key, value] of host.tab.browser.localStorage)
        if (key.includes('guest-cache')) browser.localStorage.set(key, value);

      const frames = framesIn(live(guest, DISHES));
      await tabs.until(() => frames.includes('loaded soup'));
      expect(frames[0]).toBe('stale soup');
      expect(frames.join()).not.toContain('salad');
    }),
  );

  it(
    'remembers that it was empty',
    atParty(async (party, tabs) => {
      live(await party.open(), { key: 'dish/9' });
      await tabs.sleep(3000);
      expect(await party.firstFrame({ key: 'dish/9' })).toBe('stale');
    }),
  );

  it.each(['revoked', 'removed'])('loses its entries once the guest learns that it is %s', (how) =>
    atParty(async (party, tabs) => {
      const first = await party.browse();
      await first.close();
      await party.host.revoke(party.link, how === 'removed' ? { guest: first.self.id } : {});
      const frames = framesIn(live(await party.open(), DISHES));
      await tabs.sleep(3000);
      expect(frames).toEqual(['stale salad', 'forbidden']);
      expect(party.cacheKeys).toEqual([]);
    })(),
  );

  it(
    'shows nothing after the guest has closed',
    atParty(async (party) => {
      const guest = await party.browse();
      live(guest, DISHES);
      await guest.close();
      expect(live(guest, DISHES).getSnapshot().entries).toEqual([]);
    }),
  );
});

describe('the cache', () => {
  it(
    'is neither written nor read without the option, but is erased',
    atParty(async (party, tabs) => {
      (await party.open(false)).live(DISHES);
      await tabs.sleep(3000);
      expect(party.cacheKeys).toEqual([]);
      await party.browse();
      const guest = await party.open(false);
      expect(frameOf(guest.live(DISHES).getSnapshot())).toBe('');
      await party.host.revoke(party.link);
      await tabs.until(() => guest.status.phase === 'revoked');
      expect(party.cacheKeys).toEqual([]);
      await expect(party.open('yes' as never)).rejects.toThrow(
        'cache: expected true or false, received "yes"',
      );
    }),
  );

  it(
    'keeps neither predictions nor presences',
    atParty(async (party, tabs) => {
      party.link = await party.host.invite({ ...RIGHTS, actions: ['bring'] });
      const guest = await party.open();
      const { run, live } = withActions(guest, {
        version: 1,
        actions: { bring: (tx) => tx.put('dish/2', 'soup') },
      });
      const view = live(DISHES);
      run('bring').catch(() => undefined);
      await guest.presence('people').set('Ada Lovelace');
      await tabs.sleep(1000);
      expect(frameOf(view.getSnapshot())).toBe('loaded salad soup');
      expect([...party.storage.values()].join()).not.toContain('Lovelace');
      expect(await party.firstFrame()).toBe('stale salad');
    }),
  );

  it(
    'is written when the page closes',
    atParty(async (party, tabs) => {
      const view = (await party.open()).live(DISHES);
      await tabs.until(() => view.getSnapshot().loaded);
      party.tab.closeWithGoodbye();
      expect(await party.firstFrame()).toBe('stale salad');
    }),
  );

  it(
    'belongs to one guest',
    atParty(async (party) => {
      await party.browse();
      for (const key of party.storage.keys()) if (key.startsWith('tabraft/guest/')) party.storage.delete(key);
      expect(await party.firstFrame()).toBe('');
    }),
  );

  it(
    'belongs to one invitation, and a browser keeps the last four',
    atParty(async (party) => {
      const links: string[] = [];
      while (links.length < 5) {
        party.link = await party.host.invite(RIGHTS);
        links.push(party.link);
        expect(await party.firstFrame()).toBe('');
        await party.browse();
      }
      for (const link of links) {
        party.link = link;
        expect(await party.firstFrame()).toBe(link === links[0] ? '' : 'stale salad');
      }
    }),
  );

  it(
    'is erased when the invitation expires, without contacting a member',
    atParty(async (party, tabs) => {
      party.link = await party.host.invite({ ...RIGHTS, expiresAt: Math.round(party.host.now()) + 5000 });
      await party.browse();
      party.tab.browser.isOffline = true;
      expect(await party.firstFrame()).toBe('stale salad');
      await tabs.sleep(5000);
      expect(await party.firstFrame()).toBe('');
      expect(party.cacheKeys).toEqual([]);
    }),
  );

  it(
    'holds the views of all tabs, and no tab restores it after it is erased',
    atParty(async (party, tabs) => {
      await party.browse([DISHES], tabs.openTab(party.tab.browser));
      await party.browse([{ key: 'dish/1' }]);
      await party.host.put('dish/2', '"soup"');
      await tabs.sleep(1000);
      expect(await party.firstFrame()).toBe('stale salad soup');
      expect(await party.firstFrame({ key: 'dish/1' })).toBe('stale salad');
      for (const key of party.cacheKeys) party.storage.delete(key);
      await party.host.put('dish/3', '"cake"');
      await tabs.sleep(1000);
      expect(party.cacheKeys).toEqual([]);
    }),
  );

  it(
    'keeps whole views within 256 KB, and drops the oldest first',
    atParty(async (party) => {
      await party.browse();
      const scopes = ['a', 'b', 'c', 'd', 'e'].map((name) => ({ key: `dish/${name}` }));
      for (const scope of scopes) {
        // JSON doubles the size of these characters.
        await party.host.put(scope.key, JSON.stringify('"'.repeat(15_000)));
        await party.browse([scope]);
      }
      await party.browse();
      const guest = await party.open();
      const areCached = [DISHES, ...scopes].map((scope) => guest.live(scope).getSnapshot().stale);
      expect(areCached).toEqual([false, false, true, true, true, true]);
      expect(party.warnings).toEqual([]);
    }),
  );

  it.each<[string, (text: string) => string]>([
    ['cut short', (text) => text.slice(0, -9)],
    ['changed', (text) => text.replace('salad', 'salsa')],
    ['replaced', () => 'null'],
  ])('is reset if its stored data was %s', (_, damage) =>
    atParty(async (party) => {
      await party.browse();
      for (const key of party.cacheKeys) party.storage.set(key, damage(party.storage.get(key) ?? ''));
      expect(await party.firstFrame()).toBe('');
      await party.browse();
      expect(await party.firstFrame()).toBe('stale salad');
    })(),
  );

  it.each([
    ['full', 1000, 'stale salad'],
    ['blocked', 0, ''],
  ])('warns once and drops its older entries if the storage is %s', (_, maxChars, later) =>
    atParty(async (party, tabs) => {
      const { storage, host } = party;
      const view = (await party.browse()).live(DISHES);
      const set = storage.set.bind(storage);
      const limited = vi.spyOn(storage, 'set').mockImplementation((key, value) => {
        if (value.length <= maxChars) return set(key, value);
        // In a browser, the other keys are written through `hintStorage`, which catches the error.
        if (!key.includes('guest-cache')) return storage;
        throw new DOMException('No room.', 'QuotaExceededError');
      });
      for (const letter of 'ab') {
        await host.put('dish/2', JSON.stringify(letter.repeat(1000)));
        await tabs.sleep(1000);
      }
      expect(view.getSnapshot().entries).toHaveLength(2);
      expect([...storage.values()].join()).not.toContain('salad');
      expect(party.warnings).toEqual([expect.stringContaining('localStorage is full or blocked')]);
      await host.delete('dish/2');
      await tabs.sleep(1000);
      limited.mockRestore();
      expect(await party.firstFrame()).toBe(later);
    })(),
  );
});
