import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { edited, RAFT } from '../../fixtures/algorithms/bases.ts';
import { expect, ROOT, test, TestServer } from '../support/fixtures.ts';

/** Longer than the test waits for anything. */
const HANG_MS = 60_000;

/** Nothing awaits a campaign, so its error is an unhandled rejection, which a browser reports in its own way. */
const inSecondCampaign = (code: string): string =>
  edited(RAFT, ['term += 1;', `term += 1;\n    if (term > 1) ${code};`]);

test('a failed sweep’s link replays its violation, follows an edit, and does not repeat a hang', async ({
  page,
  profile,
}) => {
  const file = join(profile, 'mine.js');
  await writeFile(file, inSecondCampaign('role.no.such'));
  const sweep = ['--import', 'tsx', 'tests/sim/main.ts', '--algorithm', file, '--json'];
  const { stdout } = spawnSync(process.execPath, sweep, { cwd: ROOT, encoding: 'utf8', timeout: 120_000 });
  const { link, failure } = JSON.parse(stdout) as { link: string; failure: { text: string; atMs: number } };
  const server = new TestServer(undefined, undefined, file);
  await server.start();
  try {
    const address = link.replace('http://localhost:5173/', server.url);
    const time = page.getByRole('group', { name: 'Simulated time' });
    const violation = page.locator('tabraft-stage').getByText(failure.text);
    await page.goto(address);
    await expect(time).toContainText(`The sweep found a violation at ${Math.floor(failure.atMs)} ms`);
    await expect(violation).toBeHidden();
    await time.getByRole('button', { name: 'Run' }).click();
    await expect(violation).toBeVisible();

    await writeFile(file, RAFT);
    await page.reload();
    await expect(time).toContainText('The module has changed');
    await time.getByRole('button', { name: 'Run' }).click();
    expect(await page.evaluate(() => window.tabraftSimulated.custom.get('none'))).toMatchObject({
      outcome: 'ok',
    });

    // A hung page answers nothing, so the module tells another one that its loop begins.
    const hang = `for (new BroadcastChannel('hang').postMessage(0); new Event('').timeStamp < ${HANG_MS}; )`;
    await writeFile(file, inSecondCampaign(hang));
    const witness = await page.context().newPage();
    await witness.goto(`${server.url}config.json`);
    const heard = await witness.evaluateHandle(() => {
      const channel = new BroadcastChannel('hang');
      return { hang: new Promise((resolve) => (channel.onmessage = () => resolve(null))) };
    });
    await page.bringToFront();
    await page.reload({ waitUntil: 'commit' });
    await heard.evaluate((all) => all.hang);
    // Leaving for another site ends the hung process, as the browser's own dialog would.
    await page.goto(`${server.url.replace('localhost', '127.0.0.1')}config.json`);
    await page.goto(address);
    await expect(time).toContainText('mine.js has hung this page');
  } finally {
    await server.stop();
  }
});
