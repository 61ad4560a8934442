import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, openCluster, ROOT, Tab, test, TestServer, type ScriptedTab } from '../support/fixtures.ts';
import { buildReleasePage, hasReleases } from '../support/release-builds.ts';

test('two tabs of release 0.0.1 and one of this one write together, and lose nothing as each is reloaded', async ({
  context,
  profile,
}) => {
  test.skip(!hasReleases(), 'This copy of the repository has no history of release 0.0.1.');
  const distDir = join(profile, 'dist');
  await buildReleasePage('0.0.1', distDir);
  const server = new TestServer(undefined, distDir);
  await server.start();
  try {
    const old = await openCluster(context, server.url, 2);
    await cp(join(ROOT, 'dist'), distDir, { recursive: true });
    const tabs = [...old, await Tab.openBehind(context, server.url)];
    const written: Record<string, string> = {};
    const write = async (round: string): Promise<void> => {
      for (const [at, tab] of tabs.entries()) {
        await tab.ready();
        const key = `${round}, tab ${at + 1}`;
        expect(await tab.put(key, key)).toMatchObject({ outcome: 'ok' });
        written[key] = key;
      }
    };
    await write('one new tab');
    const [, , newest] = tabs;
    expect(await askForLock(newest)).toBe('older-tabs');
    for (const [at, tab] of old.entries()) {
      expect(await releaseOf(tab)).toBe('first');
      await tab.reload();
      await write(`${at + 2} new tabs`);
      expect(await releaseOf(tab)).toBe('this');
    }
    await expect.poll(async () => askForLock(newest)).toBe('held');
    for (const tab of tabs) await expect.poll(async () => statesOf(tab)).toEqual(written);
  } finally {
    await server.stop();
  }
});

/** Release 0.0.1 knows no locks. */
async function askForLock(tab: ScriptedTab | undefined): Promise<unknown> {
  return tab?.page.evaluate(async () =>
    window.tabraft.cluster.locks
      .request('job', () => 'held')
      .catch((error: unknown) => (error as { code: string }).code),
  );
}

/** `startAnew` is newer than release 0.0.1. */
async function releaseOf({ page }: ScriptedTab): Promise<'first' | 'this'> {
  return page.evaluate(() => ('startAnew' in window.tabraft ? 'this' : 'first'));
}

async function statesOf({ page }: ScriptedTab): Promise<Record<string, string | null>> {
  return page.evaluate(async () => (await window.tabraft.raft.states()).states);
}
