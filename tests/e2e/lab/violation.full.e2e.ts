import { writeFile } from 'node:fs/promises';
import { RealBrowser } from '../../../src/cli/drive/browser.ts';
import { filledIn } from '../../exercise/answers.ts';
import { agreedLeader, expect, goTo, ROOT, Tab, test } from '../support/fixtures.ts';
import { LAUNCH } from '../support/launch.ts';
import { endAll, LOCAL_URL, start } from '../support/started.ts';

test.afterEach(endAll);

const violationIn = ({ page }: Tab) => page.locator('tabraft-stage .say .bad');

test('hidden, frozen, reloaded and later tabs show the same violation, which no tab watched', async ({
  profile,
}) => {
  const file = test.info().outputPath('rules.ts');
  await writeFile(file, filledIn({ quorumIndex: 'Math.max(...matchIndexes)' }));
  const args = ['--import', 'tsx', 'tools/exercise/main.ts', 'tabs', '--file', file, '--port', '0'];
  const { url } = await start(ROOT, [process.execPath, ...args], LOCAL_URL, 120_000);
  // Playwright's own launch makes every tab look visible.
  const browser = await RealBrowser.launch(LAUNCH.executablePath, profile);
  const open = async (): Promise<Tab> => {
    const tab = new Tab(await browser.openTab(url));
    await tab.ready();
    return tab;
  };
  try {
    const a = await open();
    const b = await open();
    const c = await open();
    const frozen = await open();
    expect(await agreedLeader([a, b, c, frozen])).toBe(a);
    await browser.newPage('about:blank');
    await browser.setFrozen(frozen.page, true);
    const write = await a.page.evaluate(async () => {
      await window.tabraft.faults.set({ id: 'mute', kind: 'drop', from: 'A', messages: ['appendRequest'] });
      return window.tabraft.raft.put('x', 'lost');
    });
    expect(write).toMatchObject({ outcome: 'ok' });
    await a.page.evaluate(() => window.tabraft.faults.preset('isolate', 'A'));
    await agreedLeader([b, c]);
    // A restarted node has none of its earlier events in memory.
    await b.reload();
    await c.reload();

    await b.page.bringToFront();
    await expect(violationIn(b)).toContainText(/“leader completeness” is violated: .* This happened at/);
    const first = await violationIn(b).innerText();
    await browser.setFrozen(frozen.page, false);
    await b.reload();
    for (const tab of [await open(), a, b, c, frozen]) {
      await tab.page.bringToFront();
      await expect(violationIn(tab)).toHaveText(first);
    }
    await goTo(frozen.page, 'Inspect', 'Invariants');
    const row = (name: string) => frozen.page.getByRole('listitem').filter({ hasText: name });
    await expect(row('state machine safety')).toContainText('violated');
  } finally {
    await browser.close();
  }
});
