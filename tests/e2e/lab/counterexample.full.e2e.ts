import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import type { Page } from '@playwright/test';
import axe from 'axe-core';
import { invitationTo } from '../../../tools/explore/report/link.ts';
import { exploreDoubleVoting } from '../../../scripts/screenshots/counterexample.ts';
import { filledIn } from '../../exercise/answers.ts';
import { fragmentOf } from '../../unit/lab/counterexample/fragment.ts';
import { MISTAKE, TWO_STEPS } from '../../unit/lab/counterexample/support.ts';
import { expect, ROOT, Tab, test } from '../support/fixtures.ts';

const LAB = 'http://localhost:5173/';

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const card = (page: Page, name: string) => button(page, new RegExp(`^${name}:`));
const narration = (page: Page) => page.getByRole('status', { name: 'What happens' });
const region = (page: Page, name: string) => page.getByRole('region', { name });

test.use({ viewport: { width: 1280, height: 800 } });

function outputOf(...args: string[]): string {
  const options = { cwd: ROOT, encoding: 'utf8', timeout: 120_000 } as const;
  return spawnSync(process.execPath, ['--import', 'tsx', ...args], options).stdout;
}

/** Opens a report's link, with the test's own server in place of `npm start`. */
async function open(page: Page, report: string): Promise<void> {
  const served = (text: string): string => text.replace(LAB, String(test.info().project.use.baseURL));
  const [link = report] = /^(http|file):\S+$/m.exec(report) ?? [];
  if (link.startsWith('file:')) {
    const copy = test.info().outputPath('link.html');
    await writeFile(copy, served(await readFile(new URL(link), 'utf8')));
    await page.goto(pathToFileURL(copy).href);
    await page.waitForURL(/^http:/);
  } else await page.goto(served(link));
  await new Tab(page).show();
}

/** Opens a report's link, and steps to its end. Each step must show the line that the terminal has printed. */
async function watch(page: Page, report: string, next: () => Promise<void>): Promise<void> {
  await open(page, report);
  await expect(narration(page)).toContainText('Voters: A');
  for (const line of report.match(/(?<=^ +\d+\. ).*/gm) ?? []) {
    await expect(page.locator('.marked')).toHaveCount(0);
    await next();
    await expect(narration(page)).toContainText(line);
  }
}

test('the counterexample link for the README’s edit steps forward to two leaders, and back', async ({
  page,
}) => {
  const report = exploreDoubleVoting();
  expect(report).toMatch(/^Voters: /);
  await watch(page, report, () => button(page, 'Next').click());
  const [, one = '', other = ''] = /(\w) and (\w) both lead term 3/.exec(report) ?? [];
  await expect(narration(page).locator('.bad')).toHaveText(
    `The invariant “election safety” is violated: ${one} and ${other} both lead term 3.`,
  );
  for (const name of [one, other])
    await expect(card(page, name)).toHaveAccessibleName(/Leader term 3.*Involved in the violation/);

  await button(page, 'Back').click();
  await expect(card(page, other)).toHaveAccessibleName(/Candidate term 3/);
  await expect(page.locator('.marked')).toHaveCount(0);
  await expect(page.locator('.token', { hasText: 'yes' })).toBeVisible();
  await expect(region(page, 'Messages in flight')).toContainText(`→ ${other} vote response "yes" for term 3`);
  expect(await page.evaluate(() => indexedDB.databases())).toEqual([]);
});

test('one button leads to the mistake and then to the violation, and the stage stays in place', async ({
  page,
}) => {
  await open(page, exploreDoubleVoting());
  const stageTop = async () => (await page.locator('tabraft-stage').boundingBox())?.y;
  const top = await stageTop();
  await expect(narration(page)).not.toContainText('Mistake');
  await button(page, 'Skip to the mistake').focus();
  await page.keyboard.press('Enter');
  await expect(narration(page)).toContainText(
    /Mistake in step \d+: A calls hasVoteToGive\(votedFor = '\w', candidate = '\w'\)\. The edited rule returns true, but the shipped rule returns false\./,
  );
  await expect(region(page, 'Steps').locator('[aria-current]')).toContainText('Mistake');
  await expect(page.locator('.card', { hasText: 'Mistake' })).toHaveAccessibleName(/^A:.*Makes the mistake/);
  await expect(card(page, 'A').getByText('Mistake', { exact: true })).toBeVisible();
  expect(await stageTop()).toBe(top);
  await expect(button(page, 'Skip to the violation')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(narration(page)).toContainText('is violated');
  await expect(page.locator('.card', { hasText: 'Mistake' })).toHaveCount(0);
  expect(await stageTop()).toBe(top);
});

test('the last step says if the mistake is unknown, but not for a link of 0.9.0', async ({ page }) => {
  await open(page, LAB + fragmentOf({ ...TWO_STEPS, mistake: null }));
  await button(page, 'Skip to the violation').click();
  await expect(narration(page)).toContainText('The step of the mistake is unknown');

  await page.goto('about:blank');
  await open(page, await readFile(`${ROOT}/tests/fixtures/counterexamples/0.9.0-raft.txt`, 'utf8'));
  await button(page, 'Skip to the violation').click();
  await expect(narration(page)).toContainText('B and C both lead term 3');
  await expect(page.getByText(/mistake/i)).toHaveCount(0);
});

test('the Figure 8 link can be stepped by keyboard to two conflicting entries at index 4', async ({
  page,
}) => {
  const file = test.info().outputPath('rules.ts');
  await writeFile(file, filledIn({ mayCommit: 'index > commitIndex' }));
  await watch(page, outputOf('tools/exercise/main.ts', 'commits', '--file', file), () =>
    page.keyboard.press('ArrowRight'),
  );
  await expect(narration(page)).toContainText('C could be elected without the committed entry 4 of term 2');
  await expect(card(page, 'A')).toHaveAccessibleName(/Highlighted entry 4 from term 2: x=1, committed/);
  await expect(card(page, 'C')).toHaveAccessibleName(/Highlighted entry 4 from term 3: no-op, not committed/);
  await expect(region(page, 'On disk')).toContainText('C term 3, voted for C, up to entry 4 of term 3');

  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => (window as unknown as { axe: typeof axe }).axe.run());
  expect(violations.map(({ id, nodes }) => [id, nodes[0]?.html])).toEqual([]);

  await region(page, 'Steps').locator('[aria-current]').focus();
  await page.keyboard.press('Home');
  await expect(button(page, '0 Start')).toBeFocused();
});

test('the link for an ABD bug shows the registers', async ({ page }) => {
  const flags = '--members 1+1 --operations write,change --slow all --mutant abd-early-handover';
  await watch(page, outputOf('tools/explore/main.ts', ...flags.split(' ')), () =>
    page.keyboard.press('ArrowRight'),
  );
  await expect(card(page, 'B')).toHaveAccessibleName(/x is \d+, with tag 1·B·11/);
  await expect(page.locator('.card.marked')).toHaveAttribute('data-name', 'A');
  await expect(page.getByText('Tag: counter·writer·operation.')).toBeVisible();

  await page.goto('about:blank');
  await open(page, await readFile(`${ROOT}/tests/fixtures/counterexamples/0.9.0-abd.txt`, 'utf8'));
  await expect(page.getByText('Tag: counter·writer.')).toBeVisible();
});

test('the file that replaces an overlong link opens the whole run', async ({ page }) => {
  const steps = Array.from({ length: 1000 }, (_, at) => ({ text: `Step ${Math.sin(at)}.`, member: null }));
  const invitation = invitationTo({ ...TWO_STEPS, steps }, test.info().outputPath());
  expect(invitation).toContain('\nfile:');
  await open(page, invitation);
  await button(page, 'Skip to the violation').click();
  await expect(narration(page)).toContainText(`Step ${Math.sin(999)}.`);
});

test('markup in a link is shown as text, and a truncated link is rejected', async ({ page }) => {
  const markup = '<img src="x">';
  const mistake = { ...MISTAKE, member: markup, rule: markup, edited: markup };
  const fragment = fragmentOf({ ...TWO_STEPS, start: markup, mistake });
  await open(page, LAB + fragment);
  await expect(narration(page)).toHaveText(markup);
  await button(page, 'Skip to the mistake').click();
  await expect(narration(page)).toContainText(`${markup} calls ${markup}(`);
  await expect(page.locator('img')).toHaveCount(0);
  const half = fragment.slice(0, fragment.length / 2);
  await page.evaluate((hash) => void setTimeout(() => (location.hash = hash)), half);
  await expect(page.getByRole('alert')).toContainText('The link is incomplete or damaged.');
});
