import { afterEach, expect, test, vi } from 'vitest';
import { page } from 'vitest/browser';
import { NewerVersionError } from '../../src/core/common/cluster-version.ts';
import { GRACE_MS } from '../../src/lab/shell/banners/banner-list.ts';
import '../../src/lab/common/look/library.ts';
import '../../src/lab/common/look/theme.css';
import type { PageView } from '../../src/lab/model/view.ts';
import { member, readyView } from './fake-controller.ts';
import { untilPainted } from './painting.ts';

const { status } = readyView();
const noMember = { ...status, members: [] };
const cutOff: Partial<PageView> = {
  phase: 'no-quorum',
  phaseDetail: '2 of the voters cannot be reached',
  status: {
    ...status,
    role: 'follower',
    peers: [],
    members: ['A', 'B', 'C'].map((name) => member(name, { reachable: name === 'A' })),
  },
};
const server = (state: PageView['signaling']['state'], url = 'ws://localhost/'): Partial<PageView> => ({
  signaling: { state, url, detail: 'It gave a reason. The reason has two sentences' },
});

const STATES: Readonly<Record<string, Partial<PageView>>> = {
  'closed tabs': cutOff,
  'sleeping tabs': { ...cutOff, nodes: ['B', 'C'].map((name) => ({ name, state: 'asleep' })) },
  'faults and closed tabs': {
    ...cutOff,
    nodes: ['B', 'C'].map((name) => ({ name, state: 'gone' })),
    rules: [{ id: 'mine', kind: 'drop' }],
  },
  'no leader': { phase: 'no-quorum', status: { ...status, role: 'follower' } },
  joining: { phase: 'joining', phaseDetail: 'Waiting for the leader to add this tab' },
  'no room': { phase: 'joining', isRefused: true },
  paused: { paused: true, status: noMember },
  crashed: { phase: 'crashed', status: noMember },
  stopped: { phase: 'stopped' },
  outdated: { phase: 'stopped', stopCode: 'newer-version', phaseDetail: new NewerVersionError().message },
  removed: { phase: 'removed' },
  'little space': { status: { ...status, room: 'low' } },
  'no space': { status: { ...status, room: 'short' } },
  'no space elsewhere': { status: { ...status, fullMembers: ['B'] } },
  'a refusal': server('refused'),
  'a full server': server('full'),
  'a prompt': { blockedBy: 'prompt' },
  'a denial': { blockedBy: 'denied' },
  'no WebRTC': { blockedBy: 'no-webrtc' },
  'a new version': { offline: { state: 'ready', detail: null, update: 'version' } },
};

const list = document.createElement('tabraft-banner-list');
afterEach(() => list.remove());

async function show(change: Partial<PageView>): Promise<void> {
  await page.viewport(390, 800);
  list.view = { ...readyView(), ...change };
  // The page's margins.
  list.style.marginInline = '1rem';
  // A state that usually passes gets its banner only after a while.
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  if (!list.isConnected) document.body.append(list);
  await list.updateComplete;
  vi.advanceTimersByTime(GRACE_MS);
  vi.useRealTimers();
  await untilPainted();
}

test.each(Object.entries(STATES))(
  'the banner for %s has one sentence, and fills at most a quarter of a phone screen',
  async (_, change) => {
    await show(change);
    expect(list.shadowRoot?.querySelector('p')?.textContent.trim()).toMatch(/^[^.]+\.$/);
    expect(list.offsetHeight).toBeLessThanOrEqual(200);
  },
);

test('a banner’s details expand, and stay open while the view changes', async () => {
  await show(cutOff);
  const rest = page.getByText('Local reads still work');
  await expect.element(page.getByRole('button', { name: 'Open the missing tab' })).toBeVisible();
  await expect.element(rest).not.toBeVisible();
  await page.getByText('More', { exact: true }).click();
  await show({ ...cutOff, phaseDetail: 'No leader is known' });
  await expect.element(rest).toBeVisible();
});

const hide = page.getByRole('button', { name: 'Hide this banner' });

test.each(['a refusal', 'a denial'])(
  'the banner for %s stays dismissed until its condition clears and occurs again',
  async (name) => {
    const state = STATES[name] ?? {};
    await show(state);
    await hide.click();
    await show(state);
    expect(list.hidden).toBe(true);
    await show({});
    await show(state);
    expect(list.hidden).toBe(false);
  },
);

test('a dismissed banner reappears when its condition gets worse', async () => {
  await show({ status: { ...status, room: 'low' } });
  await hide.click();
  await show({ status: { ...status, room: 'short' } });
  expect(list.hidden).toBe(false);
});

test('the banner that offers to resume a paused node cannot be dismissed', async () => {
  await show({ paused: true, status: noMember });
  expect(list.hidden).toBe(false);
  expect(hide.elements()).toEqual([]);
});
