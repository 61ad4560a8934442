import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import jsQR from 'jsqr';
import { page, userEvent } from 'vitest/browser';
import { NewerVersionError } from '../../src/core/common/cluster-version.ts';
import { TraceInvariants } from '../../src/instruments/check/traces/trace-invariants.ts';
import { RUN_LENGTH, type TraceEvent } from '../../src/instruments/trace/events/event.ts';
import indexHtml from '../../index.html?raw';
import '../../src/lab/shell/app.ts';
import type { LabApp } from '../../src/lab/shell/app.ts';
import './all-views.ts';
import { bannersOf, marksOf, type Banner } from '../../src/lab/shell/banners/banners.ts';
import { faultSentence } from '../../src/lab/texts/model.ts';
import { GoToEvent } from '../../src/lab/common/go-to.ts';
import { saveText } from '../../src/lab/common/save.ts';
import type { Timeline } from '../../src/lab/inspect/timeline/timeline.ts';
import { documentTitle } from '../../src/lab/texts/shell.ts';
import '../../src/lab/common/look/theme.css';
import { applyTheme, chooseTheme, THEME_KEY, type Theme } from '../../src/lab/common/look/theme.ts';
import { sectionsOf } from '../../src/lab/shell/sections/views.ts';
import { whenVisible } from '../../src/lab/common/visibility.ts';
import type { ShownNodeState, PageView } from '../../src/lab/model/view.ts';
import {
  failedTest,
  FakeController,
  liveNode,
  measuredTest,
  member,
  notice,
  readyView,
  testReport,
  testView,
  lessonView,
  unansweredTest,
} from './fake-controller.ts';
import { id } from '../support/core-cluster.ts';
import { untilPainted } from './painting.ts';

const NO_MEMBER = { ...readyView().status, members: [] };

let app: LabApp;
let controller: FakeController;

beforeEach(async () => {
  await page.viewport(1280, 900);
  controller = new FakeController(readyView());
  app = document.createElement('tabraft-app');
  app.controller = controller;
  document.body.append(app);
  await app.updateComplete;
});

afterEach(() => {
  app.remove();
  sessionStorage.clear();
  localStorage.clear();
  chooseTheme('system');
  vi.restoreAllMocks();
});

const button = (name: string) => page.getByRole('button', { name, exact: true });
/** The hidden form of Start has a key and a value too. */
const field = (name: string) =>
  ['Key', 'Value'].includes(name)
    ? page.getByRole('textbox', { name, exact: true })
    : page.getByLabelText(name, { exact: true });
/** Within shadow roots, where the document's active element is the host. */
const hasFocus = (name: string) => button(name).query()?.matches(':focus') === true;
/** Shows another place beside the picture. */
async function goTo(place: string): Promise<void> {
  app.shadowRoot?.querySelector('tabraft-header')?.dispatchEvent(new GoToEvent(place));
  await app.updateComplete;
}
/** Shows the data, with everything unfolded. */
async function openData(): Promise<void> {
  await goTo('data');
  const data = app.shadowRoot?.querySelector('tabraft-data')?.shadowRoot;
  const form = data?.querySelector('tabraft-key-value-form')?.shadowRoot;
  for (const folded of [data, form].flatMap((root) => [...(root?.querySelectorAll('details') ?? [])]))
    folded.open = true;
}
const wordsOf = (banner?: Banner): string => `${banner?.text ?? ''} ${banner?.more ?? ''}`.trim();
async function openMembers(): Promise<void> {
  await button('Details').click();
  await page.getByText('Members and this node').click();
}
const inMembers = (name: string) =>
  page.getByRole('group', { name: /^(?:Member |This node)/ }).getByRole('button', { name, exact: true });
const explanationsOf = (view: PageView): Banner[] => [...bannersOf(view), ...marksOf(view)];
const lastCall = () => controller.calls.filter(({ name }) => name !== 'excerpt').at(-1);

describe('status messages', () => {
  test('the page, the title and a live region show the node, its role and its leader', async () => {
    const status = page.getByRole('status', { name: 'Cluster state' });
    await expect.element(status).toHaveTextContent('Ready: this tab is the leader');
    expect(document.title).toBe('A · leader · tabraft');
    controller.changeStatus({ role: 'follower', leader: 'B', term: 4 });
    await expect.element(status).toHaveTextContent('Ready: B is the leader, this tab is a follower');
    expect(document.title).toBe('A · follower · tabraft');
  });

  test.each([
    [
      'joining',
      { phase: 'joining', phaseDetail: 'Looking' },
      'Joining the cluster',
      /Looking\. This tab will join automatically/,
    ],
    [
      'no quorum',
      { phase: 'no-quorum' },
      'No quorum',
      /^Reads and writes are blocked until 2 of the 3 voters/,
    ],
    [
      'a node that is paused before joining',
      { paused: true, status: NO_MEMBER },
      'Paused',
      /not sending or processing/,
    ],
    [
      'signaling lost',
      { signaling: { state: 'lost', url: 'ws://x', detail: null } },
      'Signaling server offline',
      /works without it.*press “Without a server”/,
    ],
    [
      'a full room on the signaling server',
      { signaling: { state: 'full', url: 'ws://x', detail: 'a room has at most 32 peers' } },
      'This cluster is full',
      /^Close a tab.*not accepting more tabs for this cluster: a room has at most 32 peers\./,
    ],
    [
      'a rejection by the signaling server',
      {
        signaling: { state: 'refused', url: 'ws://x', detail: 'pages of https://y may not use this server' },
      },
      'Rejected by the signaling server',
      /^Until the server accepts it.*Reason: pages of https:\/\/y may not use this server\./,
    ],
    ['stopped', { phase: 'stopped', phaseDetail: 'no space' }, 'Node stopped: no space.', /Reload this tab/],
    [
      'a tab that is too old for its cluster',
      { phase: 'stopped', stopCode: 'newer-version', phaseDetail: new NewerVersionError().message },
      'This tab is out of date',
      /This cluster uses a newer version\. Reload the page\. Your stored data is kept/,
    ],
    [
      'a node that crashed before joining',
      { phase: 'crashed', status: NO_MEMBER },
      'Crash injected',
      /its persistent state is intact/,
    ],
    ['removed', { phase: 'removed' }, 'Removed from the cluster', /can rejoin as a new member/],
    ['replaced', { isReplaced: true }, 'Replaced as a voter', /a learner was promoted to replace it/],
    ['discarded', { wasDiscarded: true }, 'This tab was asleep', /save memory.*pin them.*performance/],
    [
      'new version',
      { offline: { state: 'ready', detail: null, update: 'version' } },
      'A new version is ready',
      /Reload this tab to update it/,
    ],
    [
      'new configuration',
      { offline: { state: 'ready', detail: null, update: 'configuration' } },
      'The configuration has changed',
      /Reload this tab to apply it/,
    ],
    [
      'a pending permission prompt',
      { blockedBy: 'prompt' },
      'Allow this page to connect',
      /choose “Allow”. This tab needs that permission/,
    ],
    [
      'a denied local network permission',
      { blockedBy: 'denied' },
      'Local network access denied',
      /click the icon next to the page’s address/,
    ],
    [
      'a browser without WebRTC',
      { blockedBy: 'no-webrtc' },
      'Other devices are unreachable',
      /can connect only to tabs in this browser/,
    ],
    [
      'a link that may have been lowercased',
      { phase: 'joining', joinLink: 'https://example.test/#c=aaecawqfbgcicqolda0odw' },
      'Joining, but the link may be corrupted',
      /Ask for the link again/,
    ],
  ] satisfies [string, Partial<PageView>, string, RegExp][])(
    '%s has its own message',
    (_, change, title, text) => {
      const [banner] = explanationsOf({ ...readyView(), ...change });
      expect(banner?.title).toBe(title);
      expect(wordsOf(banner)).toMatch(text);
    },
  );

  test('losing a self-signed signaling server prompts the user to accept its certificate again', () => {
    const bannerFor = (url: string) =>
      marksOf({ ...readyView(), signaling: { state: 'lost', url, detail: null } })[0];
    for (const host of ['192.168.1.7:5173', '[2001:db8::7]', 'table', 'table.local']) {
      const banner = bannerFor(`wss://${host}/signaling`);
      expect(banner?.text).toContain('open this page in another tab and accept the certificate again.');
      expect(banner?.action?.action).toEqual({ kind: 'open-tab' });
    }
    expect(wordsOf(bannerFor('wss://example.org/signaling'))).not.toContain('certificate');
    expect(wordsOf(bannerFor('ws://localhost:5173/signaling'))).not.toContain('certificate');
  });

  test('a running lesson’s faults cause a banner only in other tabs', () => {
    const rules: PageView['rules'] = [{ id: 'lesson:cut', kind: 'drop', from: 'A' }];
    const view = { ...readyView(), phase: 'no-quorum' as const, rules };
    // In another tab it is told whose doing it is, and nobody is offered to undo it.
    const [elsewhere] = bannersOf(view);
    expect(elsewhere?.text).toContain('A lesson in another tab has injected network faults');
    expect(elsewhere?.action).toBeNull();
    expect(bannersOf({ ...view, lesson: lessonView() })).toEqual([]);
    const over = lessonView({ kind: 'over', end: 'done', text: '' });
    expect(bannersOf({ ...view, lesson: over })).toHaveLength(1);
  });

  test('a cluster without a majority shows which tabs are asleep and which are closed', () => {
    const view = readyView();
    const textWith = (...states: readonly ShownNodeState[]) => {
      const nodes = view.nodes.map(({ name }, at) => ({ name, state: states[at] ?? 'running' }));
      const members = ['A', 'B', 'C'].map((name) => member(name, { reachable: name === 'A' }));
      const status = { ...view.status, members, peers: [] };
      return wordsOf(bannersOf({ ...view, phase: 'no-quorum', nodes, status })[0]);
    };
    const asleep = /B’s tab is asleep.*click it.*pin them/;
    const closed = /Reopen the missing tabs/;
    expect(textWith('running', 'asleep', 'gone')).toMatch(asleep);
    expect(textWith('running', 'asleep', 'gone')).toMatch(closed);
    expect(textWith('running', 'asleep', 'asleep')).toContain('Tabs B and C are asleep');
    expect(textWith('running', 'asleep', 'asleep')).not.toMatch(closed);
    expect(textWith('running', 'gone', 'gone')).not.toMatch(/asleep/);
  });

  test('a discarded tab shows a notice until the user dismisses it', async () => {
    controller.change({ wasDiscarded: true });
    await button('This tab was asleep').click();
    await button('Got it').click();
    await expect.element(button('This tab was asleep')).not.toBeInTheDocument();
  });

  test('a ready cluster needs no explanation', () => {
    expect(explanationsOf(readyView())).toEqual([]);
  });

  test.each<Partial<PageView>>([
    { phase: 'starting' },
    { phase: 'alone' },
    { phase: 'crashed' },
    { paused: true },
    { signaling: { state: 'lost', url: 'ws://x', detail: null } },
  ])('no banner appears for a healthy state or one that the stage already shows: %o', (change) => {
    expect(bannersOf({ ...readyView(), ...change })).toEqual([]);
  });

  test('a startup error is shown even before the controller exists', async () => {
    app.controller = null;
    app.fatal = { title: 'config.json is not valid', problems: ['timing.tickMs: expected an integer'] };
    await expect
      .element(page.getByRole('alert'))
      .toHaveTextContent(/config.json is not valid.*timing.tickMs/s);
  });

  test('the title omits a missing node name and marks a paused node', () => {
    const view = readyView();
    expect(documentTitle({ ...view, status: { ...view.status, name: null, role: 'joining' } })).toBe(
      'joining · tabraft',
    );
    expect(documentTitle({ ...view, paused: true })).toBe('A · paused · tabraft');
  });

  test.each([
    [{ id: 'r', kind: 'drop', from: 'A' }, 'drop everything from A'],
    [
      {
        id: 'r',
        kind: 'delay',
        messages: ['appendRequest'],
        from: 'A',
        to: 'B',
        delayMs: [50, 200],
        probability: 0.3,
      },
      'delay appendRequest from A to B by 50–200 ms, 30% of the time',
    ],
    [
      { id: 'r', kind: 'drop', from: ['A', 'B'], messages: ['ping', 'pong'] },
      'drop ping and pong from A or B',
    ],
  ] as const)('a fault rule is described in a sentence: %o', (rule, sentence) => {
    expect(faultSentence(structuredClone(rule) as Parameters<typeof faultSentence>[0])).toBe(sentence);
  });
});

describe('storage persistence', () => {
  beforeEach(() => goTo('data'));

  test('the page explains why to request persistent storage and shows the result', async () => {
    await expect.element(page.getByText('may evict this replica when disk space is low')).toBeVisible();
    await button('Request persistent storage').click();
    expect(lastCall()).toEqual({ name: 'keepData', args: [] });
    await expect.element(page.getByText('The browser denied persistent storage')).toBeVisible();
    await expect.element(button('Request again')).toBeVisible();
    controller.change({ keeping: { state: 'kept', isDeletedUnused: false } });
    await expect
      .element(page.getByText('Storage is persistent: the browser keeps this replica until you delete it'))
      .toBeVisible();
    await expect.element(button('Request again')).not.toBeInTheDocument();
  });

  test('the seven-day deletion warning appears only in Safari', async () => {
    const warning = page.getByText('after seven days without a visit');
    await expect.element(warning).not.toBeInTheDocument();
    controller.change({ keeping: { state: 'kept', isDeletedUnused: true } });
    await expect.element(warning).toBeVisible();
  });

  test('a download’s object URL is revoked after a delay, because Safari reads it late', () => {
    vi.useFakeTimers();
    const revoke = vi.spyOn(URL, 'revokeObjectURL');
    vi.spyOn(HTMLAnchorElement.prototype, 'click').mockImplementation(() => undefined);
    saveText('text', 'file.txt');
    vi.advanceTimersByTime(50_000);
    expect(revoke).not.toHaveBeenCalled();
    vi.advanceTimersByTime(20_000);
    expect(revoke).toHaveBeenCalledOnce();
    vi.useRealTimers();
  });
});

describe('operations on data', () => {
  beforeEach(openData);

  test('Put ephemeral writes an ephemeral key, and does not affect the next Put', async () => {
    await field('Key').fill('online/ada');
    await button('Put ephemeral').click();
    await vi.waitFor(() =>
      expect(lastCall()).toEqual({ name: 'cluster.put', args: ['online/ada', '', { ephemeral: true }] }),
    );
    await expect
      .element(page.getByRole('status', { name: 'Latest outcome' }).first())
      .toHaveTextContent('ok');
    await button('Put').click();
    expect(lastCall()).toEqual({ name: 'raft.put', args: ['online/ada', ''] });
  });

  test('a lock can be acquired, is listed with its token, and can be released', async () => {
    await field('Lock name').fill('printer');
    await button('Acquire').click();
    await expect.element(page.getByText(/held by this tab, fencing token \d+/)).toBeVisible();
    await button('Release').click();
    await expect.element(page.getByText(/held by this tab/)).not.toBeInTheDocument();
  });

  test('put, get, cas and delete pass on what was typed', async () => {
    await field('Key').fill('k');
    await field('Value').fill('v');
    await button('Put').click();
    expect(lastCall()).toEqual({ name: 'raft.put', args: ['k', 'v'] });
    await button('Get').click();
    expect(lastCall()).toEqual({ name: 'raft.get', args: ['k', { consistency: 'linearizable' }] });
    await page.getByLabelText('Read consistency').selectOptions('local');
    await button('Get').click();
    expect(lastCall()).toEqual({ name: 'raft.get', args: ['k', { consistency: 'local' }] });
    await field('Expected').fill('v');
    await field('Value').fill('w');
    await button('Compare and swap').click();
    expect(lastCall()).toEqual({ name: 'raft.cas', args: ['k', 'v', 'w'] });
    await button('Delete').click();
    expect(lastCall()).toEqual({ name: 'raft.put', args: ['k', null] });
  });

  test('an empty field sends an empty string, and the absent toggle sends null', async () => {
    await field('Key').fill('k');
    await button('Compare and swap').click();
    expect(lastCall()?.args).toEqual(['k', '', '']);
    await field('Expect absent').click();
    await button('Compare and swap').click();
    expect(lastCall()?.args).toEqual(['k', null, '']);
    await field('Set absent').click();
    await button('Compare and swap').click();
    expect(lastCall()?.args).toEqual(['k', null, null]);
  });

  test('Enter runs put in the Value field and cas in the Expected field', async () => {
    await field('Key').fill('k');
    await field('Value').fill('v');
    await userEvent.keyboard('{Enter}');
    await expect.poll(lastCall).toEqual({ name: 'raft.put', args: ['k', 'v'] });
    await field('Expected').fill('v');
    await userEvent.keyboard('{Enter}');
    await expect.poll(lastCall).toEqual({ name: 'raft.cas', args: ['k', 'v', 'v'] });
  });

  test('Enter runs get in the Key field, and runs the transaction in a transaction row', async () => {
    await field('Key').fill('k');
    await userEvent.keyboard('{Enter}');
    await expect.poll(lastCall).toMatchObject({ name: 'raft.get' });
    await field('Row 1 key').fill('a');
    await field('Row 2 key').fill('b');
    await userEvent.keyboard('{Enter}');
    await expect.poll(lastCall).toMatchObject({ name: 'raft.transact' });
  });

  test('a button that is disabled does nothing', async () => {
    await button('ABD').click();
    await field('Key').fill('k');
    await expect.element(button('Compare and swap')).toBeDisabled();
    await button('Compare and swap').click({ force: true });
    await field('Expected').fill('v');
    await userEvent.keyboard('{Enter}');
    await openMembers();
    await button('Make leader: A').click({ force: true });
    expect(controller.asked).toEqual([]);
  });

  test('no request is sent without a key', async () => {
    await button('Put').click();
    expect(controller.asked).toEqual([]);
  });

  test('a transaction sends exactly the rows shown in the form', async () => {
    await field('Row 1 key').fill('a');
    await field('Row 1 absent').click();
    await field('Row 2 key').fill('b');
    await field('Row 2 value').fill('1');
    await button('Add row').click();
    await userEvent.keyboard('c');
    await field('Row 3 absent').click();
    await button('Run transaction').click();
    expect(lastCall()?.args).toEqual([
      [
        { op: 'ASSERT', key: 'a', val: null },
        { op: 'SET', key: 'b', val: '1' },
        { op: 'SET', key: 'c', val: null },
      ],
    ]);
    await button('Delete row 1').click();
    await button('Run transaction').click();
    expect(lastCall()?.args).toEqual([
      [
        { op: 'SET', key: 'b', val: '1' },
        { op: 'SET', key: 'c', val: null },
      ],
    ]);
  });

  test('each outcome is shown as text, with its reason or log position', async () => {
    const latest = page.getByRole('status', { name: 'Latest outcome' }).first();
    await field('Key').fill('k');
    await button('Put').click();
    await expect.element(latest).toHaveTextContent(/ok index 129, term 3 [\d.]+ ms/);
    controller.nextResult = { outcome: 'failed', code: 'assertion', reason: 'k: expected "a"' };
    await button('Put').click();
    await expect.element(latest).toHaveTextContent(/failed k: expected "a" [\d.]+ ms/);
    controller.nextResult = { outcome: 'unknown', code: 'timed-out', reason: 'No answer came.' };
    await button('Put').click();
    await expect.element(latest).toHaveTextContent(/unknown No answer came\. [\d.]+ ms/);
    controller.nextError = new Error('the call broke');
    await button('Get').click();
    await expect.element(latest).toHaveTextContent(/unknown the call broke/);
    await expect
      .element(page.getByRole('region', { name: 'Recent operations' }))
      .toHaveTextContent(/put k = ""/);
  });

  test('the replica table shows applied writes and visibly truncates long values', async () => {
    const copy = page.getByRole('region', { name: 'This tab’s replica' });
    controller.store.set('long', 'x'.repeat(5000));
    controller.changeStatus({ appliedIndex: 200 });
    await expect.element(copy).toHaveTextContent(/…" \(5,000 characters\)/);
    for (let i = 0; i < 250; i += 1) controller.store.set(`key-${i}`, 'v');
    controller.changeStatus({ appliedIndex: 201 });
    await expect.element(page.getByText(/Showing 100 of 251 keys/)).toBeVisible();
  });

  test('the replica table preserves spaces and line breaks', async () => {
    const copy = page.getByRole('region', { name: 'This tab’s replica' });
    controller.store.set(' ', 'two\nlines');
    controller.changeStatus({ appliedIndex: 200 });
    await expect.element(copy.getByRole('rowheader', { name: '" "' })).toBeInTheDocument();
    const cell = copy.getByRole('cell', { name: /two/ });
    await expect.poll(() => (cell.element() as HTMLElement).innerText).toBe('"two\nlines"');
  });
});

describe('actions', () => {
  test('Isolate applies the preset, and Heal clears only that preset’s rules', async () => {
    await openMembers();
    controller.change({ rules: [{ id: 'mine', kind: 'drop', from: 'B' }] });
    await button('Isolate A').click();
    expect(lastCall()).toEqual({ name: 'faults.preset', args: ['isolate', 'A'] });
    await inMembers('Heal A').click();
    expect(lastCall()).toEqual({ name: 'faults.clear', args: [['isolate:A:out', 'isolate:A:in']] });
    await goTo('faults');
    await page.getByText('Add or edit a rule').click();
    await button('Heal: rule mine').click();
    expect(lastCall()).toEqual({ name: 'faults.clear', args: [['mine']] });
  });

  test('Remove and Promote ask for confirmation, and Escape or Cancel aborts them', async () => {
    await openMembers();
    controller.changeStatus({ members: [member('A'), member('B'), member('C', { kind: 'learner' })] });
    await button('Remove B').click();
    await userEvent.keyboard('{Escape}');
    await button('Remove B').click();
    await button('Cancel').click();
    expect(controller.asked).toEqual([]);
    await button('Remove B').click();
    await button('Yes, remove').click();
    await expect.poll(lastCall).toEqual({ name: 'raft.removeMember', args: ['B'] });
    await button('Make voter: C').click();
    await button('Yes, promote').click();
    await expect.poll(lastCall).toEqual({ name: 'raft.promote', args: ['C'] });
    await expect.element(page.getByText('C is now a voter.')).toBeVisible();
  });

  test('a removed member can rejoin as a new member without confirmation', async () => {
    controller.change({ phase: 'removed' });
    controller.changeStatus({ role: 'stopped' });
    await button('Join as a new member').click();
    await expect.poll(lastCall).toEqual({ name: 'node.wipe', args: [] });
  });

  test('leadership can be transferred to any other voter, and the page shows the result', async () => {
    await openMembers();
    controller.changeStatus({ members: [member('A'), member('B'), member('C', { kind: 'learner' })] });
    await expect.element(button('Make voter: C')).toBeVisible();
    await expect.element(button('Make leader: A')).toBeDisabled();
    expect(button('Make leader: C').query()).toBeNull();
    await button('Make leader: B').click();
    await expect.poll(lastCall).toEqual({ name: 'raft.transferLeadership', args: ['B'] });
    await expect.element(page.getByText('B is now the leader.')).toBeVisible();
    controller.nextResult = {
      outcome: 'failed',
      code: 'transfer-failed',
      reason: 'It did not take over in time.',
    };
    await button('Make leader: A').click();
    await expect
      .element(page.getByText('Make leader A: failed: It did not take over in time.'))
      .toBeVisible();
    await expect.element(button('Make leader: B')).toBeDisabled();
  });

  test('Snapshot is enabled only for a running node and reports the last included entry', async () => {
    await openMembers();
    controller.changeStatus({ appliedIndex: 12_345 });
    await button('Snapshot').click();
    await expect.poll(lastCall).toEqual({ name: 'raft.snapshot', args: [] });
    await expect.element(page.getByText('Took a snapshot up to entry 12,345.')).toBeVisible();
    controller.nextError = new Error('The snapshot timed out.');
    await button('Snapshot').click();
    await expect.element(page.getByText('Snapshot: The snapshot timed out.')).toBeVisible();
    controller.change({ paused: true });
    await expect.element(button('Snapshot')).toBeDisabled();
    controller.change({ paused: false });
    for (const role of ['joining', 'stopped'] as const) {
      controller.changeStatus({ role });
      await expect.element(button('Snapshot')).toBeDisabled();
    }
    controller.changeStatus({ role: 'learner' });
    await expect.element(button('Snapshot')).toBeEnabled();
  });

  test('the buttons for this tab’s node call the matching controller methods', async () => {
    await openMembers();
    await button('Pause').click();
    await inMembers('Resume').click();
    await button('Force election').click();
    await button('Restart').click();
    await button('Wipe').click();
    await button('Yes, wipe it').click();
    await goTo('join');
    await button('New cluster').click();
    await button('Yes, leave').click();
    await expect
      .poll(() => controller.asked)
      .toEqual(['node.pause', 'node.resume', 'node.campaign', 'node.restart', 'node.wipe', 'newCluster']);
  });

  test('the form creates a fault rule', async () => {
    await goTo('faults');
    await page.getByText('Add or edit a rule').click();
    await field('Kind').selectOptions('delay');
    await page.getByRole('group', { name: /^From/ }).getByLabelText('A').click();
    await field('Probability (%)').fill('30');
    await field('heartbeat').click();
    await button('Add rule').click();
    expect(lastCall()?.args).toEqual([
      {
        id: 'delay-1',
        kind: 'delay',
        from: 'A',
        messages: ['heartbeat'],
        probability: 0.3,
        delayMs: [50, 200],
      },
    ]);
    await expect
      .element(page.getByText('delay heartbeat from A by 50–200 ms, 30% of the time', { exact: true }))
      .toBeVisible();
  });

  test('a rule with invalid bounds is not set', async () => {
    await goTo('faults');
    await page.getByText('Add or edit a rule').click();
    await field('Kind').selectOptions('delay');
    await field('Min delay (ms)').fill('300');
    await button('Add rule').click();
    expect(controller.asked).toEqual([]);
    await field('Max delay (ms)').fill('400');
    await button('Add rule').click();
    expect(lastCall()?.args).toEqual([{ id: 'delay-1', kind: 'delay', delayMs: [300, 400] }]);
  });

  test('clicking a link’s cell cuts or restores the link and shows its message counts', async () => {
    await goTo('faults');
    await page.getByText('Links and message counts').click();
    await button('A to B: open').click();
    const rule = { id: 'link:A>B', kind: 'drop', from: 'A', to: 'B' };
    expect(lastCall()).toEqual({ name: 'faults.set', args: [rule] });
    await expect
      .element(page.getByText('A to B: cut (link:A>B). 1,280 sent, 1,279 delivered.'))
      .toBeVisible();
    await expect.element(button('A to B: cut by link:A>B')).toHaveAttribute('aria-pressed', 'true');
    await button('A to B: cut by link:A>B').click();
    expect(lastCall()).toEqual({ name: 'faults.clear', args: [['link:A>B']] });
  });

  test('the link matrix is a single tab stop, and arrow keys move within it, skipping the diagonal', async () => {
    await goTo('faults');
    await page.getByText('Links and message counts').click();
    await button('A to B: open').click();
    await userEvent.keyboard('{ArrowDown}');
    await expect.poll(() => hasFocus('C to B: open')).toBe(true);
    await userEvent.keyboard('{ArrowLeft}{Enter}');
    expect(lastCall()?.args).toEqual([{ id: 'link:C>A', kind: 'drop', from: 'C', to: 'A' }]);
    await userEvent.keyboard('{ArrowDown}');
    await expect.poll(() => hasFocus('C to A: cut by link:C>A')).toBe(true);
  });

  test('the page describes how rules affect a link and names a node that is not running', async () => {
    await goTo('faults');
    await page.getByText('Links and message counts').click();
    controller.change({
      rules: [
        { id: 's', kind: 'delay', from: 'A', to: 'B', delayMs: [1, 2] },
        { id: 'h', kind: 'hold', from: 'B', to: 'C' },
        { id: 'l', kind: 'drop', from: 'C', to: 'B', probability: 0.5 },
        { id: 'd', kind: 'duplicate', from: 'B', to: 'A' },
      ],
      nodes: [
        { name: 'A', state: 'running' },
        { name: 'B', state: 'paused' },
        { name: 'C', state: 'stopped' },
      ],
    });
    for (const name of [
      'A to B: slow by s',
      'B to C: holding by h',
      'C to B: lossy by l',
      'B to A: shuffled by d',
    ])
      await expect.element(button(name)).toBeVisible();
    await expect.element(page.getByRole('rowheader', { name: 'B paused' })).toBeVisible();
    await expect.element(page.getByRole('rowheader', { name: 'C stopped' })).toBeVisible();
  });

  test('presets apply to the selected members, and inapplicable presets are disabled', async () => {
    await goTo('faults');
    await page.getByText('More presets').click();
    await expect.element(button('Majorities-ring majorities differ')).toBeEnabled();
    await page
      .getByRole('group', { name: /^Presets/ })
      .getByLabelText('B')
      .click();
    await expect.element(button('Majorities-ring select other members')).toBeDisabled();
    await button('Bridge halves share a member').click();
    expect(lastCall()).toEqual({ name: 'faults.preset', args: ['bridge', 'B'] });
  });

  test('any tab’s node can be crashed and restarted', async () => {
    await goTo('faults');
    await page.getByText('Crash or pause a member').click();
    await field('Node').selectOptions('B');
    await expect.element(button('Resume: node B')).toBeDisabled();
    await button('Crash: node B').click();
    expect(lastCall()).toEqual({ name: 'node.crash', args: ['B'] });
    controller.change({ nodes: controller.view.nodes.map((node) => ({ ...node, state: 'stopped' })) });
    await expect.element(button('Crash: node B')).toBeDisabled();
    await expect.element(button('Restart: node B')).toBeEnabled();
    await button('Restart: node B').click();
    expect(lastCall()).toEqual({ name: 'node.restart', args: ['B'] });
  });

  test('a rule can be edited, and keeps its id', async () => {
    await goTo('faults');
    await page.getByText('Add or edit a rule').click();
    controller.change({ rules: [{ id: 'mine', kind: 'drop', from: 'A', to: 'B', probability: 0.07 }] });
    await button('Edit rule mine').click();
    await expect.element(field('Probability (%)')).toHaveValue(7);
    await field('Kind').selectOptions('hold');
    await field('Probability (%)').fill('70');
    await button('Update rule').click();
    const rule = { id: 'mine', kind: 'hold', from: 'A', to: 'B', probability: 0.7 };
    expect(lastCall()).toEqual({ name: 'faults.set', args: [rule] });
    await button('Heal all').click();
    expect(lastCall()).toEqual({ name: 'faults.clear', args: [undefined] });
  });

  test('a tab that has no leader but reaches a majority does not report quorum loss', async () => {
    const [self, near, away] = controller.view.status.members;
    if (self === undefined || near === undefined || away === undefined) throw new Error('three members');
    controller.change({ phase: 'no-quorum' });
    controller.changeStatus({
      role: 'follower',
      leader: null,
      members: [self, near, { ...away, reachable: false }],
    });
    const status = page.getByRole('status', { name: 'Cluster state' });
    await expect.element(status).toHaveTextContent('No Raft leader: this tab is waiting for one');
    await expect.element(page.getByText('No Raft leader', { exact: true })).toBeVisible();
    expect(page.getByText('No quorum', { exact: true }).query()).toBeNull();
    controller.changeStatus({
      members: [self, ...[near, away].map((one) => ({ ...one, reachable: false }))],
    });
    await expect.element(page.getByText('No quorum', { exact: true })).toBeVisible();
  });

  test('without a quorum, rules that may be the cause can be cleared at once', async () => {
    controller.change({ phase: 'no-quorum' });
    await expect.element(page.getByText('No quorum', { exact: true })).toBeVisible();
    expect(button('Heal all').query()).toBeNull();
    controller.change({ rules: [{ id: 'isolate:A:out', kind: 'drop', from: 'A' }] });
    await button('Heal all').click();
    expect(lastCall()).toEqual({ name: 'faults.clear', args: [undefined] });
  });

  test('a failed action shows its error or unknown outcome', async () => {
    await openMembers();
    controller.nextError = new Error('There is no member "A".');
    await button('Isolate A').click();
    await expect.element(page.getByText('Isolate A: There is no member "A".')).toBeVisible();
    controller.nextResult = { outcome: 'unknown', code: 'timed-out', reason: 'No answer came.' };
    await button('Remove B').click();
    await button('Yes, remove').click();
    await expect.element(page.getByText('Remove B: unknown: No answer came.')).toBeVisible();
  });
});

describe('the test panel', () => {
  beforeEach(() => goTo('tests'));

  const tests = () => page.getByRole('region', { name: 'Tests' });

  const verdict = () => page.getByRole('status', { name: 'Result' });
  const openOptions = () => page.getByText('Seed and duration').click();

  test('clicking a table cell runs that test with that algorithm', async () => {
    await expect
      .element(tests().getByRole('row', { name: /Fibonacci state machine/ }))
      .toHaveTextContent('Raft only');
    await button('Run Fibonacci state machine with Raft').click();
    expect(lastCall()).toEqual({ name: 'tests.run', args: ['state-machine', { algorithm: 'raft' }] });
    await openOptions();
    await field('Seed').fill('12');
    await field('Seconds').fill('5');
    await button('Run Random faults with ABD').click();
    const options = { algorithm: 'abd', seed: 12, durationMs: 5000 };
    await expect.poll(lastCall).toEqual({ name: 'tests.run', args: ['nemesis', options] });
  });

  test('Run all runs each test, and stops only at one that fails', async () => {
    const run = vi.spyOn(controller.api.tests, 'run').mockResolvedValue(testReport());
    await button('Run all').click();
    expect(run).toHaveBeenCalledTimes(20);
    run.mockClear().mockResolvedValue(testReport({ passed: false, inconclusive: true }));
    await button('Run all').click();
    expect(run).toHaveBeenCalledTimes(20);
    run.mockClear().mockResolvedValue(testReport({ passed: false }));
    await button('Run all').click();
    expect(run).toHaveBeenCalledTimes(1);
  });

  test('an earlier result can be reopened, and the table says which tests need more tabs', async () => {
    const earlier = [testView({ name: 'read-after-write', report: testReport({ checked: 36 }) })];
    controller.change({ test: { ...failedTest(), earlier }, nodes: [{ name: 'A', state: 'running' }] });
    const passed = button('Show the result of Read-after-write with Raft: passed with 36 operations');
    await expect.element(passed).toHaveTextContent('36 operations');
    await passed.click();
    await expect.element(verdict()).toHaveTextContent(/^Consistent Read-after-write, with Raft/);
    await button('Show the result of Random faults with Raft: failed').click();
    await expect.element(verdict()).toHaveTextContent(/^Failed Random faults/);
    expect(controller.asked).toEqual([]);
    await expect.element(button('Run Random faults with Raft')).toBeDisabled();
    await expect.element(tests()).toHaveTextContent('Requires 3 open tabs.');
  });

  test('invalid options start no test, and a failure to start is reported', async () => {
    await openOptions();
    await field('Seed').fill('minus one');
    await button('Run test').click();
    expect(controller.asked).toEqual([]);
    await field('Seed').fill('');
    controller.nextError = new Error('The tab of B runs a test.');
    await button('Run test').click();
    await expect
      .element(page.getByText('Could not run read-after-write: The tab of B runs a test.'))
      .toBeVisible();
  });

  test('a running test shows its progress and can be cancelled once', async () => {
    expect(button('Cancel test').query()).toBeNull();
    controller.change({ test: testView() });
    await expect.element(button('Run all')).toBeDisabled();
    await expect.element(button('Run Performance with ABD')).toBeDisabled();
    const bar = page.getByRole('progressbar', { name: 'Progress of Random faults' });
    await expect.element(bar).toHaveAttribute('aria-valuenow', '40');
    await expect
      .element(page.getByRole('status', { name: 'Test progress' }))
      .toHaveTextContent('812 operations; now isolate (2 rules)');
    await page.getByText('Steps (1)').click();
    await expect.element(page.getByText('isolated B')).toBeVisible();
    await button('Cancel test').click();
    expect(lastCall()).toEqual({ name: 'tests.cancel', args: [] });
    controller.change({ test: testView({ isCancelling: true }) });
    await expect.element(button('Cancel test')).toBeDisabled();
    await expect.element(page.getByText(/cancelling and healing faults/)).toBeVisible();
  });

  test('a running test offers to heal the user’s faults, and keeps its own', async () => {
    const rules = ['mine', 'test:own'].map((name) => ({ id: name, kind: 'drop' as const }));
    controller.change({ rules, test: testView({ obstacles: [{ kind: 'pause', member: 'B' }] }) });
    await expect.element(tests()).toHaveTextContent('These faults may interfere with the test: B is paused.');
    await tests().getByRole('button', { name: 'Heal' }).click();
    await expect.poll(lastCall).toEqual({ name: 'node.resume', args: ['B'] });
    await expect.poll(() => controller.view.rules).toEqual(rules.slice(1));
  });

  test('a cancelled test is not shown as failed', async () => {
    const report = testReport({ passed: false, error: 'Cancelled.', cancelled: true, verdict: null });
    controller.change({ test: testView({ report }) });
    await expect.element(verdict()).toHaveTextContent(/^Cancelled Random faults, with Raft\.$/);
  });

  test('a test that ran too slowly is shown as inconclusive, with the reason', async () => {
    const error = 'only 12 operations were completed';
    const report = testReport({ passed: false, error, inconclusive: true, verdict: 'linearizable' });
    controller.change({ test: testView({ report }) });
    await expect
      .element(verdict())
      .toHaveTextContent(/^Inconclusive .* Only 12 operations were completed. No violations were found/);
  });

  test('arrow keys select a time in the run and make the operation at that time focusable', async () => {
    controller.change({ test: failedTest() });
    const moment = page.getByRole('slider', { name: 'Time in the run' });
    await expect.element(page.getByRole('img', { name: /^client 2: / })).toHaveAttribute('tabindex', '0');
    moment.element().focus();
    await userEvent.keyboard('{ArrowRight}');
    await expect.element(moment).toHaveAttribute('aria-valuetext', expect.stringContaining('Isolate B'));
    await expect.element(page.getByRole('img', { name: /^client 1: / })).toHaveAttribute('tabindex', '0');
  });

  test('the command that repeats the run can be copied', async () => {
    const write = vi.spyOn(navigator.clipboard, 'writeText').mockResolvedValueOnce();
    controller.change({ test: measuredTest() });
    await page.getByText('Run from a terminal or Playwright').click();
    await button('Copy: Command').click();
    expect(write).toHaveBeenLastCalledWith(
      expect.stringContaining('--test performance --algorithm raft --seed 7'),
    );
    await expect.element(tests().getByText('Copied.')).toBeVisible();
  });

  test('a failed test shows the verdict and the diagram, with the error first', async () => {
    controller.change({ test: failedTest() });
    await expect
      .element(verdict())
      .toHaveTextContent('Failed Random faults, with Raft. The history is judged not linearizable.');
    await page.getByText('Steps (1)').click();
    await expect.element(page.getByText(/Faults: isolate 3, flaky 2, crash 1/)).toBeVisible();
    await expect.element(field('Key shown')).toHaveTextContent('✗ k, 2 operations');
    const wrong = page.getByRole('img', {
      name: /^client 2: .*not linearizable once this operation returns/,
    });
    await expect.element(wrong).toBeVisible();
    wrong.element().dispatchEvent(new FocusEvent('focusin', { bubbles: true, composed: true }));
    const why = page.getByRole('status', { name: 'Selected operation' });
    await expect
      .element(why)
      .toHaveTextContent(/The history is not linearizable once this operation returns/);
    await expect.element(why).toHaveTextContent(/Called at \d\d:\d\d:\d\d\.\d{3}, returned at/);
    (wrong.element() as SVGElement).focus();
    await userEvent.keyboard('{ArrowLeft}');
    await expect.element(why).toHaveTextContent(/^client 1: /);
  });

  test('links a key to its trace events', async () => {
    const asked = { kind: 'invoke', first: 1, operations: 1, f: 'txn', keys: ['k'] };
    const event = {
      seq: 1,
      node: id('A'),
      name: 'A',
      time: Date.now() - 3000,
      clock: {},
      ...asked,
    } as TraceEvent;
    controller.change({ test: failedTest(), live: { ...controller.view.live, events: [event] } });
    await button('Trace events for this key').click();
    await expect.element(page.getByRole('option', { name: /A .*"k"/ })).toBeVisible();
    await expect.element(field('Search events')).toHaveValue('k');
  });

  test('links an unanswered write to its eventual outcome and to the timeline', async () => {
    const own = (seq: number) => ({ seq, node: id('A'), name: 'A', clock: { [id('A')]: seq } });
    const result = {
      kind: 'result',
      first: 1,
      operations: 1,
      f: 'txn',
      keys: ['k'],
      leastMs: 2000,
      mostMs: 2000,
    };
    const events = [
      { ...own(1), time: Date.now() - 9000, kind: 'leader', leader: id('A'), term: 5 },
      {
        ...own(2),
        time: Date.now() - 2900,
        kind: 'append',
        first: 12,
        prevTerm: 5,
        terms: [5],
        digests: [1],
      },
      { ...own(3), time: Date.now() - 1000, ...result, outcome: 'unknown', reason: 'late' },
    ] as TraceEvent[];
    const test = { ...measuredTest(), earlier: [unansweredTest(performance.now() - 3000)] };
    controller.change({ test, live: { ...controller.view.live, events } });
    await button('Show the result of Random faults with Raft: passed with 2 operations').click();
    const entry = { index: 12, term: 5, kind: 'transaction', data: [{ op: 'SET', key: 'k', val: 'v' }] };
    vi.spyOn(controller.api.raft, 'log').mockResolvedValue([entry]);
    await button('Operations and their order').click();
    const why = button('Why was there no response?');
    await expect.element(why).toBeDisabled();
    const bar = page.getByRole('img', { name: /^client 1: .*may or may not have taken effect/ }).element();
    (bar as SVGElement).focus();
    await why.click();
    await expect
      .element(page.getByRole('status', { name: 'What happened to it' }))
      .toHaveTextContent(
        'The client contacted A. A was the leader in term 5. Only A stored it, as entry 12.',
      );
    await button('Show in timeline').click();
    await expect.element(page.getByText('Entry 12 from term 5:')).toBeVisible();
    await expect.element(page.getByText('SET "k" "v"')).toBeVisible();
  });

  test('a benchmark shows its measurements and no verdict', async () => {
    controller.change({ test: measuredTest() });
    await expect
      .element(page.getByRole('status', { name: 'Result' }))
      .toHaveTextContent('Measured Performance, with Raft.');
    await expect
      .element(page.getByRole('row', { name: /write, 64 in flight/ }))
      .toHaveTextContent(/1,000\s*1,316\s*44.1 ms\s*102 ms/);
    expect(tests().getByText('is linearizable').query()).toBeNull();
    await page.viewport(390, 900);
    const row = page.getByRole('row', { name: /write, 64 in flight/ });
    await expect.poll(() => row.element().getBoundingClientRect().right).toBeLessThan(390);
  });
});

describe('the stage', () => {
  const node = (name: string) => page.getByRole('button', { name: new RegExp(`^${name}:`) });
  const onStage = (selector: string): Element[] => {
    const stage = app.shadowRoot
      ?.querySelector('tabraft-cluster')
      ?.shadowRoot?.querySelector('tabraft-stage');
    return [...(stage?.shadowRoot?.querySelectorAll(selector) ?? [])];
  };
  const isDrawnOn = (): boolean => onStage('.token').length > 0;

  test('deselects a member on Escape and returns focus to it', async () => {
    const focused = (): string | undefined => {
      let element = document.activeElement;
      while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
      return (element as HTMLElement | null)?.dataset['name'];
    };
    await node('B').click();
    await userEvent.keyboard('{Escape}');
    expect(page.getByRole('group', { name: 'Actions for B' }).query()).toBeNull();
    expect(focused()).toBe('B');
  });

  test('shows the role, term and vote that each member reports', async () => {
    const nodes = [
      liveNode('A', { role: 'leader' }),
      liveNode('B'),
      liveNode('C', { role: 'candidate', term: 8 }),
    ];
    controller.change({ live: { ...controller.view.live, nodes } });
    await expect.element(node('A')).toHaveTextContent(/Leader.*term 7, *voted A/);
    await expect.element(node('B')).toHaveTextContent(/Follower.*term 7, *voted A/);
    await expect.element(node('C')).toHaveTextContent(/Candidate.*term 8/);
    controller.change({
      nodes: [
        { name: 'A', state: 'running' },
        { name: 'B', state: 'paused' },
        { name: 'C', state: 'gone' },
      ],
    });
    await expect.element(node('B')).toHaveTextContent(/Follower, paused/);
    await expect.element(node('C')).toHaveTextContent(/Offline/);
  });

  test('draws each link according to the active fault rules', async () => {
    const lines = (): string[] => onStage('line').map((line) => line.getAttribute('class') ?? '');
    await expect.poll(lines).toEqual(['open', 'open', 'open']);
    controller.change({
      rules: [
        { id: 'cut', kind: 'drop', from: ['A', 'B'], to: ['A', 'B'] },
        { id: 'slow', kind: 'delay', from: 'B', to: 'C', delayMs: [100, 200] },
      ],
    });
    await expect.poll(lines).toEqual(['cut', 'open', 'disturbed']);
  });

  test.each([1280, 390])('causes no layout shift at %i px', async (width) => {
    await page.viewport(width, 900);
    const { members } = controller.view.status;
    const live = { ...controller.view.live, nodes: ['A', 'B', 'C'].map((name) => liveNode(name)) };
    controller.changeStatus({ members: [] });
    controller.change({ live });
    await app.updateComplete;
    controller.changeStatus({ members });
    // The client comes with the stage's parts, which load later than its members.
    await expect.element(page.getByRole('group', { name: 'Client' })).toBeVisible();
    const top = (): number => {
      const below = button('Details').element();
      return Math.round(below.getBoundingClientRect().top + scrollY);
    };
    const before = top();
    await node('B').click();
    await expect.element(page.getByRole('group', { name: 'Actions for B' })).toBeVisible();
    expect(top()).toBe(before);
    if (width === 390) return;
    // To before the first member was known.
    await button('Freeze').click();
    const moment = page.getByLabelText('Playback position').element() as HTMLInputElement;
    moment.value = '0';
    moment.dispatchEvent(new InputEvent('input', { bubbles: true, composed: true }));
    await expect.element(page.getByText('This tab knew of no members at that time.')).toBeVisible();
    expect(top()).toBe(before);
    controller.change({ paused: true });
    controller.change({ nodes: [{ name: 'A', state: 'paused' }, ...controller.view.nodes.slice(1)] });
    await expect.element(button('Heal all')).toBeInViewport();
    expect(top()).toBe(before);
  });

  test('labels the current event when the user steps back', async () => {
    const time = Date.now() - 5000;
    const event = (seq: number, at: number): TraceEvent => ({
      seq,
      node: id('A'),
      name: 'A',
      time: at,
      clock: {},
      kind: 'vote',
      candidate: id('B'),
      term: seq,
      preVote: false,
    });
    controller.change({ live: { ...controller.view.live, events: [event(1, time), event(2, time + 1)] } });
    await expect.element(page.getByText('A: vote', { exact: true })).not.toBeInTheDocument();
    await button('Details').click();
    await button('Step back').click();
    await expect.element(page.getByText('A: vote', { exact: true })).toBeVisible();
  });

  test('does not label a member as reachable while its node is not running', async () => {
    await openMembers();
    const row = (name: string) => page.getByRole('group', { name: `Member ${name}` });
    controller.change({
      nodes: [
        { name: 'A', state: 'running' },
        { name: 'B', state: 'paused' },
        { name: 'C', state: 'stopped' },
      ],
    });
    await expect.element(row('B')).toHaveTextContent(/paused/);
    await expect.element(row('C')).toHaveTextContent(/stopped/);
    await expect.element(row('B')).not.toHaveTextContent(/reachable/);
    await expect.element(row('A')).toHaveTextContent(/reachable/);
  });

  test('animates messages and stops animating when there are none', async () => {
    const sent: TraceEvent = {
      seq: 5,
      node: id('A'),
      name: 'A',
      time: Date.now(),
      clock: {},
      kind: 'receive',
      from: id('B'),
      message: 'voteRequest',
      facts: {},
      sent: 3,
      sentAt: Date.now(),
    };
    expect(isDrawnOn()).toBe(false);
    controller.change({ live: { ...controller.view.live, events: [sent] } });
    await expect.poll(isDrawnOn, { timeout: 5000 }).toBe(true);
    await expect.poll(isDrawnOn, { timeout: 5000 }).toBe(false);
  });
});

describe('the invariants', () => {
  beforeEach(() => goTo('promises'));

  const lead = (name: string, seq: number): TraceEvent => {
    const node = id(name);
    return {
      seq,
      node,
      name,
      time: 1_700_000_000_000,
      clock: { [node]: seq },
      kind: 'role',
      role: 'leader',
      term: 7,
    };
  };
  /** What a page shows that has seen these. */
  const seen = (...events: TraceEvent[]): void => {
    const invariants = new TraceInvariants();
    for (const event of events) invariants.feed(event);
    controller.change({ live: { ...controller.view.live, events, verdicts: invariants.verdicts() } });
  };
  const row = (name: string) => page.getByRole('listitem').filter({ hasText: name });

  test('are unknown until a relevant event arrives, then show how often they were checked', async () => {
    await expect.element(row('election safety')).toHaveTextContent(/unknown.*no relevant events yet/);
    seen(lead('A', RUN_LENGTH + 1));
    await expect.element(row('election safety')).toHaveTextContent(/holds.*checked 1 time/);
    await expect.element(row('log matching')).toHaveTextContent(/unknown/);
  });

  test('list the events that violated them', async () => {
    seen(lead('A', RUN_LENGTH + 1), lead('B', 2 * RUN_LENGTH + 5));
    const broken = row('election safety');
    await expect
      .element(broken)
      .toHaveTextContent(/violated.*B and A are both leaders in term 7.*A, event 1:1.*B, event 2:5/);
  });

  test('link to a new event even if the timeline is off screen and out of date', async () => {
    const find = (host: Element, selector: string): Element => {
      const found = host.shadowRoot?.querySelector(selector);
      if (!found) throw new Error(`there is no ${selector}`);
      return found;
    };
    const timeline = find(find(app, 'tabraft-timeline-section'), 'tabraft-timeline');
    await untilPainted();
    seen(lead('A', RUN_LENGTH + 1), lead('B', 2 * RUN_LENGTH + 5));
    await page.getByRole('button', { name: /B, event 2:5/ }).click();
    await expect.poll(() => find(timeline, '#chosen').textContent).toMatch(/event 2:5|leader/);
    expect(page.getByText('is no longer in memory').query()).toBeNull();
  });

  test('include the last test’s linearizability verdict', async () => {
    await expect.element(row('linearizability')).toHaveTextContent(/unknown.*run a test to check/);
    controller.change({ test: failedTest() });
    await expect.element(row('linearizability')).toHaveTextContent(/violated.*in the test Random faults/);
  });

  test('keep that verdict during and after a test that records no history, and a violation after a pass', async () => {
    const passed = testView({ name: 'faults', report: testReport({ verdict: 'linearizable' }) });
    for (const report of [null, testReport({ verdict: null })]) {
      controller.change({ test: { ...passed, earlier: [failedTest()] } });
      await expect.element(row('linearizability')).toHaveTextContent(/violated.*in the test Random faults/);
      controller.change({ test: testView({ name: 'performance', report, earlier: [passed] }) });
      await expect.element(row('linearizability')).toHaveTextContent(/holds.*in the test faults/);
    }
  });
});

describe('the page sections', () => {
  test('each fit on two screens while their details are collapsed', async () => {
    await page.viewport(1280, 800);
    for (const { id: place } of sectionsOf(false)) {
      await goTo(place);
      await untilPainted();
      expect(document.documentElement.scrollHeight, place).toBeLessThanOrEqual(1600);
    }
  });
});

describe('the search', () => {
  test('finds events by keyword and jumps to the time of the selected result', async () => {
    const time = Date.now() - 9000;
    const event = (name: string, at: number, detail: object): TraceEvent =>
      ({ seq: at, node: id(name), name, time: time + at, clock: {}, ...detail }) as TraceEvent;
    const live = {
      ...controller.view.live,
      events: [
        event('A', 1, { kind: 'role', role: 'leader', term: 3 }),
        event('B', 2, { kind: 'vote', candidate: id('A'), term: 3, preVote: false }),
        event('C', 3, { kind: 'role', role: 'candidate', term: 4 }),
      ],
    };
    controller.change({ live });
    await goTo('timeline');
    await field('Search events').fill('votes term 3');
    await page.getByRole('option', { name: /B votes for A in term 3/ }).click();
    await expect.element(button('Range to here')).toBeVisible();
    await expect.element(button('Play')).toBeVisible();
    await field('Search events').fill('nonsense');
    await expect.element(page.getByText('No matching events.')).toBeVisible();
  });
});

describe('the member’s link', () => {
  beforeEach(() => goTo('join'));

  test('is copied, and the page says so', async () => {
    const copy = vi.spyOn(navigator.clipboard, 'writeText').mockResolvedValue();
    await button('Copy link').click();
    expect(copy).toHaveBeenCalledWith(controller.view.joinLink);
    await expect.element(page.getByRole('status', { name: 'Copying' })).toHaveTextContent('Link copied.');
  });

  test('is selected for manual copying if the browser denies clipboard access', async () => {
    vi.spyOn(navigator.clipboard, 'writeText').mockRejectedValue(new Error('not allowed'));
    await button('Copy link').click();
    await expect
      .element(page.getByRole('status', { name: 'Copying' }))
      .toHaveTextContent(/copy the selected link/);
    const link = field('Member link').element() as HTMLInputElement;
    expect(deepActiveElement()).toBe(link);
    expect([link.selectionStart, link.selectionEnd]).toEqual([0, controller.view.joinLink.length]);
  });

  test('opens in another tab with noopener', async () => {
    const open = vi.spyOn(window, 'open').mockReturnValue(null);
    await button('Open another tab').click();
    expect(open).toHaveBeenCalledWith(controller.tabLink, '_blank', 'noopener');
  });
});

describe('the QR code', () => {
  beforeEach(() => goTo('join'));

  const code = () => page.getByRole('img', { name: /^QR code/ });

  /** What a camera reads that is pointed at the screen. */
  async function scan(): Promise<{ text: string | undefined; quietModules: number }> {
    const base64 = await page.screenshot({ element: code().element(), save: false });
    const image = new Image();
    image.src = `data:image/png;base64,${base64}`;
    await image.decode();
    const { width, height } = image;
    const context = new OffscreenCanvas(width, height).getContext('2d');
    if (context === null) throw new Error('no canvas');
    context.drawImage(image, 0, 0);
    const { data } = context.getImageData(0, 0, width, height);
    // Dark on light, as the least of readers wants it.
    const read = jsQR(data, width, height, { inversionAttempts: 'dontInvert' });
    if (read === null) return { text: undefined, quietModules: 0 };
    const { topLeftCorner, topRightCorner } = read.location;
    const modules = 17 + 4 * read.version;
    return {
      text: read.data,
      quietModules: (topLeftCorner.x * modules) / (topRightCorner.x - topLeftCorner.x),
    };
  }

  test.each<Theme>(['light', 'dark'])('decodes to the member’s link in the %s theme', async (theme) => {
    chooseTheme(theme);
    await button('QR code').click();
    await expect
      .element(code())
      .toHaveAccessibleName(`QR code for the member link ${controller.view.joinLink}`);
    const { text, quietModules } = await scan();
    expect(text).toBe(controller.view.joinLink);
    expect(quietModules).toBeGreaterThan(3.5);
  });

  test('encodes the current link and closes on Escape', async () => {
    const joinLink = 'https://192.168.1.7:5173/?channel=relay#c=AAECAwQFBgcICQoLDA0ODw';
    controller.change({ joinLink });
    await button('QR code').click();
    await expect.element(code()).toBeVisible();
    expect((await scan()).text).toBe(joinLink);
    await userEvent.keyboard('{Escape}');
    await expect.element(code()).not.toBeInTheDocument();
    await expect.poll(() => hasFocus('QR code')).toBe(true);
  });

  test('shows an error message if it cannot be drawn', async () => {
    controller.change({ joinLink: `https://example.test/${'x'.repeat(4000)}#c=` });
    await button('QR code').click();
    await expect
      .element(page.getByRole('alert'))
      .toHaveTextContent(/Could not generate the QR code: .*Copy the link/);
    expect(code().query()).toBeNull();
  });

  test('explains what to do if no other device can open the link', async () => {
    const note = page.getByText(/Other devices cannot open a localhost link/);
    const inDialog = page.getByText(/Other devices cannot open this link/);
    for (const [host, isHereOnly] of [
      ['localhost:5173', true],
      ['127.0.0.1:5173', true],
      ['[::1]', true],
      ['192.168.1.7:5173', false],
      ['localhost.example', false],
    ] as const) {
      controller.change({ joinLink: `https://${host}/#c=Zk3hQ0m9bVt2xYwS1aRpLg` });
      if (isHereOnly) await expect.element(note).toHaveTextContent('npm start -- --https --host 0.0.0.0');
      else await expect.element(note).not.toBeInTheDocument();
    }
    await button('QR code').click();
    expect(inDialog.query()).toBeNull();
    await userEvent.keyboard('{Escape}');
    controller.change({ joinLink: 'http://localhost:5173/#c=Zk3hQ0m9bVt2xYwS1aRpLg' });
    await expect.element(note).toBeVisible();
    await button('QR code').click();
    await expect.element(inDialog).toBeVisible();
  });
});

describe('member devices', () => {
  beforeEach(openMembers);

  const member = (name: string) => page.getByRole('group', { name: `Member ${name}` });

  test('are distinguished, and members in this browser are marked', async () => {
    await expect.element(member('A')).toHaveTextContent(/Leader\s+this tab.*Chromium on Linux/);
    await expect.element(member('B')).toHaveTextContent(/Voter\s+this browser.*Chromium on Linux/);
    await expect.element(member('C')).toHaveTextContent(/Safari on iPhone/);
    await expect.element(member('C')).not.toHaveTextContent('this browser');
  });

  test('are shown as unknown until they are reported', async () => {
    controller.change({ devices: [{ memberId: id('B'), text: null, isThisBrowser: false }] });
    await expect.element(member('B')).toHaveTextContent('device unknown');
    await expect.element(member('C')).toHaveTextContent('device unknown');
  });
});

describe('this tab’s replica table', () => {
  beforeEach(() => goTo('data'));

  const reads = (): number => controller.calls.filter(({ name }) => name === 'excerpt').length;
  const data = (): HTMLElement => {
    const found = app.shadowRoot?.querySelector<HTMLElement>('tabraft-data');
    if (!found) throw new Error('there is no section for data');
    return found;
  };

  test('refreshes immediately after applied entries only while it is visible', async () => {
    data().scrollIntoView();
    controller.store.set('k', 'seen');
    controller.changeStatus({ appliedIndex: 100 });
    await expect.element(page.getByRole('cell', { name: '"seen"', exact: true })).toBeVisible();
    await goTo('lessons');
    for (let frames = 3; frames > 0; frames -= 1) await new Promise(requestAnimationFrame);
    const before = reads();
    controller.store.set('k', 'later');
    controller.changeStatus({ appliedIndex: 101 });
    await app.updateComplete;
    expect(reads()).toBe(before);
    await goTo('data');
    await expect.element(page.getByRole('cell', { name: '"later"', exact: true })).toBeVisible();
  });

  test('can be filtered by key and shows the number of matches', async () => {
    data().scrollIntoView();
    for (const key of ['apple', 'pear', 'pineapple']) controller.store.set(key, 'fruit');
    controller.changeStatus({ appliedIndex: 100 });
    const row = (name: string) => page.getByRole('rowheader', { name, exact: true });
    await expect.element(page.getByText('3 keys.')).toBeInTheDocument();
    await field('Filter keys').fill('apple');
    await expect.element(page.getByText('2 of 3 keys match.')).toBeInTheDocument();
    expect([row('apple').query(), row('pear').query(), row('pineapple').query()].map(Boolean)).toEqual([
      true,
      false,
      true,
    ]);
    await field('Filter keys').fill('plum');
    await expect.element(page.getByText('No matching keys.')).toBeInTheDocument();
    await field('Filter keys').fill('');
    await expect.element(row('pear')).toBeInTheDocument();
  });

  test('causes no layout shift as the number of keys grows', async () => {
    await page.viewport(390, 900);
    const table = page.getByRole('region', { name: 'This tab’s replica' });
    const header = (): Element => {
      const found = data().shadowRoot?.querySelector('tabraft-states-table')?.shadowRoot?.querySelector('h3');
      if (!found) throw new Error('the table has no heading');
      return found;
    };
    const below = (): number =>
      table.element().getBoundingClientRect().top - header().getBoundingClientRect().top;
    data().scrollIntoView();
    controller.store.set('k', 'one');
    controller.changeStatus({ appliedIndex: 100 });
    await expect.element(page.getByText('1 key.')).toBeInTheDocument();
    const before = below();
    for (let key = 0; key < 12_000; key += 1) controller.store.set(`key-${key}`, 'v');
    controller.changeStatus({ appliedIndex: 101 });
    await expect.element(page.getByText('Showing 100 of 12,001 keys.')).toBeInTheDocument();
    expect(below()).toBe(before);
  });
});

describe('the theme', () => {
  const radio = (name: string) => page.getByRole('radio', { name, exact: true });
  const colours = () => {
    const { backgroundColor, color, colorScheme } = getComputedStyle(document.documentElement);
    return { backgroundColor, color, colorScheme };
  };
  const LIGHT = { backgroundColor: 'rgb(246, 247, 249)', color: 'rgb(27, 32, 40)' };
  const DARK = { backgroundColor: 'rgb(16, 19, 24)', color: 'rgb(233, 236, 241)' };

  /** The page's own, of which this test page has none. */
  const metas = new DOMParser()
    .parseFromString(indexHtml, 'text/html')
    .querySelectorAll<HTMLMetaElement>('meta[name="theme-color"]');
  /** Of the browser's bars. */
  const barColours = () =>
    [...metas].filter(({ media }) => matchMedia(media).matches).map(({ content }) => content);

  const openMenu = () => button('Menu').click();

  beforeEach(() => document.head.append(...metas));
  beforeEach(openMenu);
  afterEach(() => metas.forEach((meta) => meta.remove()));

  test('follows the system theme by default and when the user switches back to it', async () => {
    await expect.element(radio('System')).toBeChecked();
    expect(colours()).toEqual({ ...LIGHT, colorScheme: 'light dark' });
    expect(barColours()).toEqual(['#ffffff']);
    await radio('Dark').click();
    expect(colours()).toEqual({ ...DARK, colorScheme: 'dark' });
    expect(barColours()).toEqual(['#181c23']);
    await radio('Light').click();
    expect(colours()).toEqual({ ...LIGHT, colorScheme: 'light' });
    expect(barColours()).toEqual(['#ffffff']);
    await radio('System').click();
    expect(colours().colorScheme).toBe('light dark');
    expect([...metas].map(({ media }) => media)).toEqual([
      '(prefers-color-scheme: light)',
      '(prefers-color-scheme: dark)',
    ]);
    expect(localStorage.getItem(THEME_KEY)).toBeNull();
  });

  test('applies inside components', async () => {
    const panel = app.shadowRoot?.querySelector('.panel');
    if (!panel) throw new Error('no panel');
    await radio('Dark').click();
    expect(getComputedStyle(panel).backgroundColor).toBe('rgb(24, 28, 35)');
  });

  test('applies to the timeline canvas even while it is frozen', async () => {
    await goTo('timeline');
    const timeline = app.shadowRoot
      ?.querySelector('tabraft-timeline-section')
      ?.shadowRoot?.querySelector('tabraft-timeline');
    const canvas = timeline?.shadowRoot?.querySelector('canvas');
    if (!canvas) throw new Error('no canvas');
    const colourOfInk = (): string => {
      const data = canvas.getContext('2d')?.getImageData(0, 0, canvas.width, canvas.height).data ?? [];
      const at = data.findIndex((value, place) => place % 4 === 3 && value === 255);
      return at < 0 ? 'nothing' : [...data.slice(at - 3, at)].join(', ');
    };
    const event: TraceEvent = {
      seq: 1,
      node: id('A'),
      name: 'A',
      time: Date.now() - 5000,
      clock: {},
      kind: 'role',
      role: 'leader',
      term: 1,
    };
    await button('Freeze').click();
    await openMenu();
    await radio('Light').click();
    controller.change({ live: { ...controller.view.live, events: [event] } });
    canvas.scrollIntoView();
    await expect.poll(colourOfInk, { timeout: 5000 }).not.toBe('nothing');
    const light = colourOfInk();
    await radio('Dark').click();
    await expect.poll(colourOfInk, { timeout: 5000 }).not.toBe(light);
  });

  test('can be chosen by keyboard and is a single tab stop', async () => {
    (radio('System').element() as HTMLInputElement).focus();
    await userEvent.keyboard('{ArrowRight}{ArrowRight}');
    await expect.element(radio('Dark')).toBeChecked();
    expect(deepActiveElement()).toBe(radio('Dark').element());
    expect(colours().colorScheme).toBe('dark');
    await expect.element(page.getByRole('group', { name: 'Theme' })).toBeVisible();
  });

  test('is saved, and restored before the first paint', async () => {
    await radio('Dark').click();
    app.remove();
    const state = () => [document.documentElement.dataset['theme'], [...metas].map(({ media }) => media)];
    const chosen = state();
    applyTheme('system');
    expect(state()).not.toEqual(chosen);
    await runEarlyScript();
    expect(state()).toEqual(chosen);
    document.body.append(app);
    await openMenu();
    await expect.element(radio('Dark')).toBeChecked();
    expect(colours()).toEqual({ ...DARK, colorScheme: 'dark' });
  });

  test('ignores an invalid saved value', async () => {
    localStorage.setItem(THEME_KEY, '"><script>');
    await runEarlyScript();
    app.remove();
    document.body.append(app);
    await openMenu();
    await expect.element(radio('System')).toBeChecked();
    expect(colours().colorScheme).toBe('light dark');
  });

  test('follows a change made in another tab', async () => {
    dispatchEvent(new StorageEvent('storage', { key: THEME_KEY, newValue: 'dark' }));
    await expect.element(radio('Dark')).toBeChecked();
    expect(colours().colorScheme).toBe('dark');
    dispatchEvent(new StorageEvent('storage', { key: null, newValue: null }));
    await expect.element(radio('System')).toBeChecked();
  });

  test('can be changed even if browser storage is unavailable', async () => {
    vi.spyOn(Storage.prototype, 'setItem').mockImplementation(() => {
      throw new DOMException('full', 'QuotaExceededError');
    });
    await radio('Dark').click();
    expect(colours().colorScheme).toBe('dark');
  });

  /** public/theme.js, as index.html loads it. */
  async function runEarlyScript(): Promise<void> {
    const script = document.createElement('script');
    script.src = '/theme.js';
    const loaded = new Promise((resolve, reject) => {
      script.addEventListener('load', resolve);
      script.addEventListener('error', reject);
    });
    document.head.append(script);
    await loaded;
    script.remove();
  }
});

describe('a hidden page', () => {
  test('defers UI-only loading until it becomes visible', () => {
    const hidden = vi.spyOn(document, 'hidden', 'get').mockReturnValue(true);
    const load = vi.fn();
    const change = (): boolean => document.dispatchEvent(new Event('visibilitychange'));
    whenVisible(load);
    change();
    expect(load).not.toHaveBeenCalled();
    hidden.mockReturnValue(false);
    change();
    change();
    expect(load).toHaveBeenCalledOnce();
    whenVisible(load);
    expect(load).toHaveBeenCalledTimes(2);
  });

  test('reserves space for a new member immediately, so the layout does not shift when it is shown', async () => {
    const timeline = (): Timeline | null =>
      app.shadowRoot
        ?.querySelector('tabraft-timeline-section')
        ?.shadowRoot?.querySelector('tabraft-timeline') ?? null;
    await expect.poll(timeline).not.toBeNull();
    const lanes = async (): Promise<number> => {
      await app.updateComplete;
      await timeline()?.updateComplete;
      const picture = timeline()?.shadowRoot?.querySelector<HTMLElement>('.picture');
      return Number(picture?.style.getPropertyValue('--lanes'));
    };
    vi.spyOn(document, 'hidden', 'get').mockReturnValue(true);
    await expect.poll(lanes).toBe(controller.view.status.members.length);
    const newcomer = { id: 'newcomer', name: 'D', kind: 'learner', reachable: true } as const;
    const members = [...controller.view.status.members, newcomer];
    controller.changeStatus({ members });
    expect(await lanes()).toBe(members.length);
    // In a large cluster, it makes the places just before it is drawn.
    const many = [...members, ...Array.from('EFGHIJ', (name) => ({ ...newcomer, id: name, name }))];
    controller.changeStatus({ members: many });
    expect(await lanes()).toBe(members.length);
    vi.spyOn(document, 'hidden', 'get').mockReturnValue(false);
    document.dispatchEvent(new Event('visibilitychange'));
    expect(await lanes()).toBe(many.length);
  });

  test('updates the node status immediately, but throttles section updates until it is visible', async () => {
    const shownLink = (): string | undefined => app.shadowRoot?.querySelector('tabraft-join')?.link;
    controller.change({ joinLink: 'https://first.example/' });
    await expect.poll(shownLink).toBe('https://first.example/');
    const hidden = vi.spyOn(document, 'hidden', 'get').mockReturnValue(true);
    controller.change({ joinLink: 'https://second.example/' });
    controller.changeStatus({ role: 'follower', leader: 'B' });
    await expect
      .element(page.getByRole('status', { name: 'Cluster state' }))
      .toHaveTextContent('Ready: B is the leader, this tab is a follower');
    expect(document.title).toBe('A · follower · tabraft');
    expect(shownLink()).toBe('https://first.example/');
    hidden.mockRestore();
    document.dispatchEvent(new Event('visibilitychange'));
    await expect.poll(shownLink).toBe('https://second.example/');
  });
});

describe('live data', () => {
  test('does not disturb focus, selection or typed text', async () => {
    await goTo('data');
    await field('Value').fill('half a wo');
    const before = deepActiveElement();
    for (let i = 0; i < 20; i += 1) {
      controller.changeStatus({ term: i, role: i % 2 === 0 ? 'leader' : 'follower', appliedIndex: i });
      controller.change({ notices: [notice(i, `n${i}`)] });
      await app.updateComplete;
    }
    expect(deepActiveElement()).toBe(before);
    await userEvent.keyboard('rd');
    await expect.element(field('Value')).toHaveValue('half a word');
  });

  test('a toggled button keeps its focus', async () => {
    await openMembers();
    await button('Isolate B').click();
    await expect.poll(() => inMembers('Heal B').query()?.matches(':focus')).toBe(true);
  });

  test('the page unsubscribes from a controller that it no longer shows', async () => {
    expect(controller.listenerCount).toBe(1);
    const next = new FakeController(readyView());
    app.controller = next;
    await app.updateComplete;
    expect([controller.listenerCount, next.listenerCount]).toEqual([0, 1]);
    app.remove();
    expect(next.listenerCount).toBe(0);
  });
});

function deepActiveElement(): Element | null {
  let element = document.activeElement;
  while (element?.shadowRoot?.activeElement) element = element.shadowRoot.activeElement;
  return element;
}
