import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { page } from 'vitest/browser';
import { PresentView } from '../../src/lab/classroom/present.ts';
import '../../src/lab/common/look/theme.css';
import '../../src/lab/diagram/stage/parts.ts';
import type { PageView } from '../../src/lab/model/view.ts';
import { STORIES } from '../../src/lab/stories/catalog.ts';
import { StoryDialog } from '../../src/lab/stories/story-dialog.ts';
import {
  clusterOf,
  isolationOf,
  onLink,
  splitOf,
  withReport,
  withStates,
  written,
  type Reports,
} from './cluster-of.ts';
import { readyView } from './fake-controller.ts';
import { FONTS, setFont } from './fonts.ts';
import { labelFlaws } from './labels.ts';
import { untilPainted } from './painting.ts';

beforeEach(() => page.viewport(1280, 800));

async function open(host: StoryDialog | PresentView): Promise<HTMLDialogElement> {
  document.body.append(host);
  onTestFinished(() => host.remove());
  await expect.element(page.getByText('Logs', { exact: true }).last()).toBeVisible();
  return page.getByRole('dialog').element() as HTMLDialogElement;
}

async function flawsInEachFont(dialog: Element, state: string): Promise<string[]> {
  const found: string[] = [];
  for (const font of FONTS) {
    setFont(font);
    // The stage measures its space in one frame, and places its messages in a later one.
    await untilPainted();
    await untilPainted();
    found.push(...labelFlaws(dialog).map((flaw) => `${state}, ${font} font: ${flaw}`));
  }
  return [...new Set(found)];
}

test.each([...STORIES])('no label overlaps or is clipped after any step of %s', async (name, { story }) => {
  const host = new StoryDialog();
  await host.load(name);
  const dialog = await open(host);
  const press = (key: string): boolean => dialog.dispatchEvent(new KeyboardEvent('keydown', { key }));
  for (let count = 0; count < 2 * story.length; count += 1) press('ArrowRight');
  const found: string[] = [];
  for (let step = story.length; step > 0; step -= 1) {
    found.push(...(await flawsInEachFont(dialog, `step ${step}`)));
    press('ArrowLeft');
  }
  expect(found).toEqual([]);
});

const LESSON: PageView['lesson'] = {
  name: 'figure-8',
  steps: [{ tell: 'The leader has stored this entry on a majority, but '.repeat(5), seen: null, span: null }],
  now: { kind: 'ready', button: 'Continue' },
};

/** Real tabs after a write from Present. C has not applied it. */
function presented(count: number): Reports {
  const { status, nodes, live } = clusterOf(count, 3);
  const key = 'presented';
  const reports = live.nodes.map((node, at) => ({
    ...node,
    detail: { ...node.detail, copy: { key, value: at === 2 ? null : '12' } },
  }));
  const entries = [...(live.entries ?? []).slice(0, -1), written(8, 3, key, '12')];
  return {
    status,
    nodes: nodes.map((node) => ({ ...node, direct: status.members.map(({ id }) => id) })),
    live: { ...live, nodes: reports, entries, isObserved: true },
  };
}

test.each([3, 4, 5, 9])('no label overlaps or is clipped in Present mode with %i members', async (count) => {
  const cluster = presented(count);
  const campaign = { isPreVote: false, granted: ['B'] };
  const states: Record<string, Partial<PageView>> = {
    healthy: {},
    lesson: { lesson: LESSON },
    election: withReport(
      withStates(cluster, { A: 'stopped' }),
      1,
      { role: 'candidate', term: 12 },
      { campaign },
    ),
    down: withStates(cluster, { A: 'stopped', B: 'gone', C: 'paused' }),
    restarted: withReport(cluster, 1, {}, { restored: { entries: 120, registers: 0 } }),
    isolated: { rules: isolationOf('A') },
    split: { rules: splitOf(['A', 'B'], 'CDEFGHI'.split('')) },
    slow: {
      rules: [
        ...onLink('A', 'B', { kind: 'delay', delayMs: [200, 600] }),
        ...onLink('B', 'C', { kind: 'drop' }),
      ],
    },
  };
  const host = new PresentView();
  host.view = readyView();
  const dialog = await open(host);
  const found: string[] = [];
  for (const [name, state] of Object.entries(states)) {
    host.view = { ...readyView(), ...cluster, ...state };
    found.push(...(await flawsInEachFont(dialog, `${count} members, ${name}`)));
  }
  expect(found).toEqual([]);
});
