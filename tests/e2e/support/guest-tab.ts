import { join } from 'node:path';
import type { BrowserContext, Page } from '@playwright/test';
import type * as AddOn from '../../../src/rooms/library/actions/index.ts';
import type * as GuestLibrary from '../../../src/rooms/library/guest.ts';
import type { Guest, GuestOptions, GuestStatus } from '../../../src/rooms/library/guest.ts';
import { addActions } from './app-rules.ts';
import { gather, type AppTab, type Driven } from './app-site.ts';
import { expect } from './fixtures.ts';
import { buildReleaseLibrary } from './release-builds.ts';
import type { expectRollingUpgrade } from './rolling-upgrade.ts';

declare global {
  var appGuest: Guest;
  /** The values of `count` that the guest's watch has yielded, and the code of the error that has ended it. */
  var watched: (string | null)[];
}

type Options = Pick<GuestOptions, 'iceServers' | 'relay' | 'signaling'>;

/** It needs several texts of a wire, and has characters of two to four bytes. */
const LARGE = 'ü€😀'.repeat(5000);

export class GuestTab {
  constructor(
    readonly page: Driven,
    readonly link: string,
  ) {}

  /** Opens a guest that watches `count`, and may run the action `add`. `folder`: where the site has its release. */
  static async invite(
    member: AppTab,
    page: Driven,
    options: Options = {},
    folder = '/lib',
  ): Promise<GuestTab> {
    const link = await member.page.evaluate(async (large) => {
      await appCluster.put('public/large', large);
      return appCluster.invite({ read: ['count', 'public/'], actions: ['add'] });
    }, LARGE);
    await page.evaluate(
      async ({ guestPath, actionsPath, more }) => {
        const { openGuest } = (await import(guestPath)) as typeof GuestLibrary;
        const { withActions } = (await import(actionsPath)) as typeof AddOn;
        globalThis.appGuest = await openGuest({ app: 'test', signaling: '/signaling', ...more });
        const actions: AddOn.ActionMap<string> = { add: () => 'A guest does not execute.' };
        globalThis.appActions = withActions(appGuest, { version: 1, actions });
        globalThis.watched = [];
        const watch = async (): Promise<void> => {
          for await (const { value } of appGuest.watch({ key: 'count' })) watched.push(value);
        };
        watch().catch((error: unknown) => watched.push((error as GuestLibrary.ClusterError).code));
        // Each action has to wait for this view, although it does not change it.
        appGuest.live({ key: 'public/absent' });
      },
      {
        guestPath: `${folder}/guest.js`,
        actionsPath: `${folder}/actions.js`,
        more: { ...options, invitation: link },
      },
    );
    return new GuestTab(page, link);
  }

  async until(expected: Partial<GuestStatus>): Promise<void> {
    const status = () => this.page.evaluate(() => appGuest.status, null);
    await expect.poll(status, { intervals: [50] }).toMatchObject(expected);
  }

  async untilWatched(expected: string[]): Promise<void> {
    await expect.poll(() => this.page.evaluate(() => watched, null), { intervals: [50] }).toEqual(expected);
  }

  add(): Promise<unknown> {
    return this.page.evaluate(() => appActions.run('add'), null);
  }

  /** Resolves with the value, or with the code of the error. */
  read(key: string): Promise<string | undefined> {
    return this.page.evaluate(
      (name) =>
        appGuest.get(name).then(
          (entry) => entry?.value,
          (error: unknown) => (error as GuestLibrary.ClusterError).code,
        ),
      key,
    );
  }
}

export async function visit(
  browser: BrowserContext,
  url: string,
  prepare?: () => void,
): Promise<Page & Driven> {
  const page = await browser.newPage();
  if (prepare) await page.addInitScript(prepare);
  await page.goto(url);
  return page;
}

export async function openMember(
  page: Driven,
  options: Options & { create?: boolean } = {},
  folder = '/lib',
): Promise<AppTab> {
  const [member] = await gather([page], { ...options, library: `${folder}/index.js` });
  await addActions([member], folder);
  await member.page.evaluate(() => appCluster.put('count', '0'), null);
  return member;
}

/** Also makes a write that the guest's watch must not get. */
async function revoke(member: AppTab, guest: GuestTab): Promise<void> {
  await member.page.evaluate(async (link) => {
    await appCluster.revoke(link);
    await appCluster.put('count', '0');
  }, guest.link);
}

/** The guest reads, watches and acts on this path, until the member revokes its link. */
export async function expectVisit(member: AppTab, guest: GuestTab, path: GuestStatus['path']): Promise<void> {
  await guest.until({ phase: 'ready', path });
  expect(await guest.read('public/large')).toBe(LARGE);
  expect(await guest.read('before')).toBe('forbidden');
  await guest.untilWatched(['0']);
  expect(await guest.add()).toBe(1);
  await guest.untilWatched(['0', '1']);
  await guest.until({ phase: 'ready', path });

  await revoke(member, guest);
  await guest.until({ phase: 'revoked', path: null });
  await guest.untilWatched(['0', '1', 'forbidden']);
  expect(await guest.read('public/large')).toBe('forbidden');
}

/** Checks a visit in which the `older` side runs `release`, and the other side runs this one. */
export async function expectGuestToVisit(
  release: Parameters<typeof buildReleaseLibrary>[0],
  older: 'guest' | 'member',
  { otherBrowser, site }: Parameters<typeof expectRollingUpgrade>[1],
): Promise<void> {
  await buildReleaseLibrary(release, join(site.folder, release));
  const folders = { guest: '/lib', member: '/lib', [older]: `/${release}` };
  const member = await openMember(await visit(await otherBrowser(), site.url), {}, folders.member);
  const page = await visit(await otherBrowser(), site.url);
  await expectVisit(member, await GuestTab.invite(member, page, {}, folders.guest), 'direct');
}
