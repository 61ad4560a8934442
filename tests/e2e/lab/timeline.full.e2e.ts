import { readFile } from 'node:fs/promises';
import type { Locator, Page } from '@playwright/test';
import { parseTrace } from '../../../src/instruments/trace/events/lines.ts';
import {
  agreedLeader,
  expect,
  test,
  type Tab,
  goTo,
  searchEvents,
  showDetails,
} from '../support/fixtures.ts';
import { shareCluster } from '../support/shared-cluster.ts';

async function looked(tabs: readonly Tab[]): Promise<Tab> {
  const [first] = tabs;
  if (first === undefined) throw new Error('no tabs');
  await first.show();
  await first.page.setViewportSize({ width: 1280, height: 900 });
  await goTo(first.page, 'Inspect', 'Timeline');
  return first;
}

const diagram = (page: Page): Locator => page.getByRole('application', { name: /space-time diagram/i });
const timeline = (page: Page): Locator => page.locator('tabraft-timeline');
const chosen = (page: Page): Locator => timeline(page).locator('#chosen');

/** A range's file, as the person gets it. */
async function exported(page: Page, button: string | RegExp): Promise<string> {
  const download = page.waitForEvent('download');
  await timeline(page).getByRole('button', { name: button }).click();
  return readFile(await (await download).path(), 'utf8');
}

const cluster = shareCluster();

test('the keyboard navigates the timeline’s elections, events and causes, and exports a range', async () => {
  const tabs = await cluster.tabs();
  const { page } = await looked(tabs);
  const { name } = await (await agreedLeader(tabs)).status();
  const [other] = ['A', 'B', 'C'].filter((member) => member !== name);
  await expect(diagram(page)).toHaveAccessibleName(/A, B, C/);
  await page.evaluate((member) => window.tabraft.raft.transferLeadership(member), other ?? '');
  const election = (which: 'Next' | 'Previous'): Locator =>
    timeline(page).getByRole('button', { name: `${which} election` });
  // From one to the next, until the picture has the one of the transfer as well.
  await expect(async () => {
    await election('Next').click();
    await expect(chosen(page)).toContainText(`${other} leads`, { timeout: 1000 });
  }).toPass();
  await election('Previous').click();
  await expect(chosen(page)).toContainText(`${other} campaigns`);

  await diagram(page).focus();
  const before = await chosen(page).innerText();
  await page.keyboard.press('ArrowLeft');
  await expect(chosen(page)).not.toHaveText(before);
  await page.keyboard.press('[');
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press(']');
  const { events, problem } = parseTrace(await exported(page, 'Export marked range'));
  expect(problem).toBeNull();
  expect(events.length).toBeGreaterThanOrEqual(4);
  const times = events.map(({ time }) => time);
  expect(Math.max(...times) - Math.min(...times)).toBeLessThan(5000);
  await page.keyboard.press('Escape');
});

test('navigation skips filtered-out events, and a received message links to its send event', async () => {
  const tabs = await cluster.tabs();
  const { page } = await looked(tabs);
  await expect(diagram(page)).toHaveAccessibleName(/A, B, C/);
  await timeline(page).getByRole('checkbox', { name: 'Heartbeats' }).check();
  await timeline(page).getByText('Filter').click();
  const groups = ['elections', 'log', 'clients', 'storage', 'faults', 'errors', 'votes', 'appends'];
  for (const name of groups) await timeline(page).getByRole('checkbox', { name }).uncheck();
  await expect(timeline(page).getByText('Filter, 8 hidden')).toBeVisible();
  await diagram(page).focus();
  const button = timeline(page).getByRole('button', { name: 'Go to send event' });
  for (let step = 0; step < 20 && !(await button.isVisible()); step += 1) {
    await page.keyboard.press(step === 0 ? 'ArrowDown' : 'ArrowLeft');
    await expect(chosen(page)).toContainText(/heartbeat|ping|pong|read/i);
  }
  const sender = /receives \w+ from (\w+)/.exec(await chosen(page).innerText())?.[1];
  await button.click();
  await expect(chosen(page)).toContainText(new RegExp(`${sender} sends`));
  // The next tests share this page, and the filter also applies to their searches.
  for (const name of groups) await timeline(page).getByRole('checkbox', { name }).check();
});

test('the view can freeze, rewind, step and play slowly while the cluster keeps running', async () => {
  const tabs = await cluster.tabs();
  const viewer = await looked(tabs);
  const { page } = viewer;
  const leader = await agreedLeader(tabs);
  const { name, term } = await leader.status();
  const stage = page.locator('tabraft-stage');
  const member = stage.getByRole('button', { name: new RegExp(`^${name}:`) });
  await expect(member).toContainText('Leader');
  const bar = page.locator('tabraft-playback-bar');
  await showDetails(page);
  await bar.getByRole('button', { name: 'Freeze' }).click();
  const [other] = tabs.filter((tab) => tab !== leader);
  const { name: otherName } = await (other ?? viewer).status();
  await page.evaluate((to) => window.tabraft.raft.transferLeadership(to ?? ''), otherName);
  await expect.poll(async () => (await viewer.status()).leader).toBe(otherName);
  // The picture stands still, the cluster does not.
  await expect(member).toContainText(`term ${term}`);
  await expect(member).toContainText('Leader');

  await bar.getByRole('button', { name: 'Live' }).click();
  const successor = stage.getByRole('button', { name: new RegExp(`^${otherName}:`) });
  await expect(successor).toContainText('Leader');
  await expect(member).toContainText('Follower');

  await bar.getByRole('slider', { name: 'Playback position' }).focus();
  await page.keyboard.press('Home');
  // On to when it led: at the very beginning, before all links were up, it may have lost an election or two.
  await expect(async () => {
    const then = (await member.isVisible()) ? await member.innerText() : 'not there yet';
    if (!then.includes('Leader')) await page.keyboard.press('ArrowRight');
    expect(then).toContain('Leader');
  }).toPass({ intervals: [50] });
  await bar.getByRole('combobox', { name: 'Speed' }).selectOption('1/50');
  const shown = bar.getByRole('slider', { name: 'Playback position' });
  const moment = await shown.getAttribute('aria-valuetext');
  await expect(shown).not.toHaveAttribute('aria-valuetext', moment ?? '');
  await bar.getByRole('button', { name: 'Freeze' }).click();
  const frozen = await shown.getAttribute('aria-valuetext');
  for (let step = 0; step < 12; step += 1) await bar.getByRole('button', { name: 'Step forward' }).click();
  await expect(shown).not.toHaveAttribute('aria-valuetext', frozen ?? '');
  await bar.getByRole('button', { name: 'Live' }).click();
  await expect(successor).toContainText('Leader');
});

test('the log of each member shows a write', async () => {
  const tabs = await cluster.tabs();
  const { page } = await looked(tabs);
  await tabs.at(-1)?.put('x', '1');
  await expect(page.locator('tabraft-stage').getByRole('button', { name: /: x=1, committed/ })).toHaveCount(
    3,
  );
});

test('a member in the stage can be controlled by mouse, keyboard and touch', async () => {
  const tabs = await cluster.tabs();
  const { page } = await looked(tabs);
  const leader = await (await agreedLeader(tabs)).status();
  const [name] = ['B', 'C'].filter((one) => one !== leader.name);
  const stage = page.locator('tabraft-stage');
  const member = stage.getByRole('button', { name: new RegExp(`^${name}:`) });
  const panel = stage.getByRole('group', { name: `Actions for ${name}` });
  await member.click();
  await panel.getByRole('button', { name: 'Pause' }).click();
  await expect(member).toContainText('paused');

  await stage.getByRole('button', { name: `Resume ${name}` }).focus();
  await page.keyboard.press('Enter');
  await expect(member).toContainText('Follower');

  await member.click();
  await expect(panel).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(panel).toBeHidden();
  const session = await cluster.browser.newCDPSession(page);
  await session.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  const touch = async (target: Locator): Promise<void> => {
    await target.scrollIntoViewIfNeeded();
    const box = await target.boundingBox();
    if (box === null) throw new Error('nothing to touch');
    const touchPoints = [{ x: box.x + box.width / 2, y: box.y + 12 }];
    await session.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints });
    await session.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
  };
  await touch(member);
  await expect(panel).toBeVisible();
  await touch(panel.getByRole('button', { name: 'Isolate' }));
  await expect.poll(() => page.evaluate(() => window.tabraft.faults.list())).toHaveLength(2);
  await touch(stage.getByRole('button', { name: `Heal ${name}` }));
  await expect.poll(() => page.evaluate(() => window.tabraft.faults.list())).toHaveLength(0);

  for (const notice of [`${name} was paused.`, `${name} is running again.`])
    await expect((await searchEvents(page, notice)).last()).toContainText(notice);
  await expect(await searchEvents(page, 'isolate everything')).toContainText([
    `Fault injected: isolate (drop everything from ${name};`,
    `Fault healed: isolate (drop everything from ${name};`,
  ]);
});

test('the charts show how fast the cluster commits', async () => {
  const tabs = await cluster.tabs();
  const viewer = await looked(tabs);
  const curves = viewer.page.locator('tabraft-curves');
  await goTo(viewer.page, 'Inspect', 'Metrics');
  await expect(curves.locator('canvas')).toHaveCount(3);
  // Each is of the newest second in which there was anything: of a second without writes there is less to tell.
  for (const text of [/^median: [\d.]+ ms, max \(dashed\): [\d.]+ ms$/, /^committed: [1-9]\d*$/])
    await expect
      .poll(async () => {
        for (let at = 0; at < 20; at += 1) await viewer.put(`key${at}`, 'value');
        return curves.getByText(text).isVisible();
      })
      .toBe(true);
  await expect(curves.getByText(/^behind: \d+$/)).toBeVisible();
  await expect(curves.getByText(/^Median commit latency: [\d.]+ m?s\.$/)).toBeVisible();

  // A click chooses the moment that all pictures show.
  await curves.locator('.u-over').first().click();
  await expect(
    curves
      .getByRole('figure', { name: 'Entries committed' })
      .getByText(/^(?:committed: \d+|no data) at [\d:]+/),
  ).toBeVisible();
  await viewer.page.getByRole('button', { name: 'Live' }).click();
  await expect(curves.getByText(/ at [\d:]+/)).toHaveCount(0);
});

test('the tab of a crashed leader exports its own stored trace, and the election that replaced it', async () => {
  const tabs = await cluster.tabs();
  const leader = await agreedLeader(tabs);
  const { name, term } = await leader.status();
  await leader.page.evaluate(() => window.tabraft.node.crash());
  try {
    const other = tabs.find((tab) => tab !== leader);
    await other?.page.evaluate(() => window.tabraft.raft.put('after', 'crash', { timeoutMs: 60_000 }));
    const { events } = parseTrace(
      await leader.page.evaluate(() => window.tabraft.trace.export('jsonl', 'cluster')),
    );
    const led = events.flatMap((event) => (event.kind === 'role' && event.role === 'leader' ? [event] : []));
    expect(led.find((event) => event.term === term)?.name).toBe(name);
    expect(led.at(-1)?.term).toBeGreaterThan(term);
  } finally {
    await leader.page.evaluate(() => window.tabraft.node.restart());
  }
});
