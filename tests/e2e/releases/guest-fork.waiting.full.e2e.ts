import { join } from 'node:path';
import type { Page } from '@playwright/test';
import type * as GuestLibrary from '../../../src/library/guest.ts';
import { gather, test } from '../support/app-site.ts';
import { expect } from '../support/fixtures.ts';
import { buildReleaseLibrary, hasReleases } from '../support/release-builds.ts';

// sightings.tabs.test.ts tests the decisions. These tests run the real code of 0.8.0.

declare global {
  var forkGuest: GuestLibrary.Guest;
}

const OLD = '/0.8.0';
const NEW = '/lib';

/** Returns a guest's view of the seat, once a member serves it. */
function seenBy(page: Page): Promise<{ seat: string | null; code: string | null }> {
  return page.evaluate(async () => {
    await forkGuest.ready();
    const entry = await forkGuest.get('seat', { timeoutMs: 60_000 });
    return { seat: entry?.value ?? null, code: forkGuest.status.code };
  });
}

test.skip(!hasReleases(), 'this copy of the repository has no history');

for (const [title, original, successor, isReported, codes] of [
  ['a guest reveals the fork to the members, and to a guest of 0.8.0', NEW, NEW, true, ['forked', 'forked']],
  ['a guest warns by itself in an abandoned room of 0.8.0', OLD, NEW, false, ['forked', null]],
  ['guests of a successor of 0.8.0 have no evidence, and are served', NEW, OLD, false, [null, null]],
] as const)
  test(title, async ({ otherBrowser, site }) => {
    await buildReleaseLibrary('0.8.0', join(site.folder, OLD));
    const openPage = async (): Promise<Page> => {
      const page = await (await otherBrowser()).newPage();
      await page.goto(site.url);
      return page;
    };
    const openGuest = async (folder: string, invitation: string): Promise<Page> => {
      const page = await openPage();
      await page.evaluate(
        async ({ path, link }) => {
          const library = (await import(path)) as typeof GuestLibrary;
          globalThis.forkGuest = await library.openGuest({
            app: 'test',
            signaling: '/signaling',
            invitation: link,
          });
        },
        { path: `${folder}/guest.js`, link: invitation },
      );
      return page;
    };
    const pages = [await openPage(), await openPage()] as const;
    const [ada, bob] = await gather(pages, (at) => ({
      library: `${at === 0 ? original : successor}/index.js`,
    }));
    const link = await ada.page.evaluate(() => appCluster.invite({ read: ['seat'] }));
    await bob.put('after-inviting');

    await ada.reload();
    await bob.until({ advice: 'start-anew' });
    await bob.call('startAnew');
    await bob.put('seat');
    const newGuest = await openGuest(NEW, link);
    const oldGuest = await openGuest(OLD, link);
    for (const page of [newGuest, oldGuest]) expect(await seenBy(page)).toEqual({ seat: 'yes', code: null });

    await bob.reload();
    await ada.open({ library: `${original}/index.js` });
    await expect.poll(() => seenBy(newGuest)).toEqual({ seat: null, code: codes[0] });
    await expect.poll(() => seenBy(oldGuest)).toEqual({ seat: null, code: codes[1] });
    await ada.until({ phase: 'ready', isForked: isReported });
  });
