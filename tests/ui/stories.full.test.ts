import { afterEach, describe, expect, test, vi } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import type { Action } from '../../src/lab/common/action.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/common/look/theme.css';
import { STORIES } from '../../src/lab/stories/catalog.ts';
import { showStory } from '../../src/lab/shell/story-page.ts';
import type { StoryDialog } from '../../src/lab/stories/story-dialog.ts';
import { FakeController, readyView } from './fake-controller.ts';
import { expectInSight } from './reachable.ts';

const button = (name: string) => page.getByRole('button', { name, exact: true });

let closed: Promise<void> = Promise.resolve();

async function open(name: string, app = new LabApp()): Promise<StoryDialog> {
  closed = showStory(app, name, false);
  const dialog = await vi.waitUntil(() => document.querySelector('tabraft-story'), { timeout: 10_000 });
  await dialog.updateComplete;
  return dialog;
}

function all(dialog: StoryDialog, selector: string): Element[] {
  return [...dialog.renderRoot.querySelectorAll(selector)];
}

function textsOf(dialog: StoryDialog, selector: string): string[] {
  return all(dialog, selector).map(({ textContent }) => textContent.trim());
}

function needsNoScrolling({ scrollHeight, clientHeight }: Element): boolean {
  return scrollHeight <= clientHeight + 1;
}

afterEach(async () => {
  await userEvent.keyboard('{Escape}');
  await closed;
});

describe.each([...STORIES])('the story %s', (name, { story, rule }) => {
  test('plays to the end by keyboard, with all text and controls visible at both viewport sizes', async () => {
    const dialog = await open(name);
    // The pause leaves the pace to the keys. The first arrow of each pair ends a step, and the second begins the next.
    await userEvent.keyboard(' ');
    await userEvent.keyboard('{ArrowRight}'.repeat(2 * story.length));
    for (const [width, height] of [
      [390, 844],
      [1280, 800],
    ] as const) {
      await page.viewport(width, height);
      await expect.poll(() => all(dialog, '.sides, .side').every(needsNoScrolling)).toBe(true);
      expect(textsOf(dialog, '.verdict').map((text) => text.split(':')[0])).toEqual(
        rule === null ? [] : ['Linearizable', 'Not linearizable'],
      );
      for (const [step, { words }] of [...story.entries()].reverse()) {
        expect(textsOf(dialog, '.sentence')).toEqual([words.tell]);
        if (rule !== null) expect(textsOf(dialog, '.caption p')).toEqual([words.on ?? '', words.off ?? '']);
        for (const element of all(dialog, 'wa-button, .sentence, .caption, .verdict')) expectInSight(element);
        if (step > 0) await press(dialog, 'ArrowLeft');
      }
      for (let count = 0; count < 2 * story.length; count += 1) await press(dialog, 'ArrowRight');
    }
  });
});

test('a story still shows the votes when its text is translated', async ({ onTestFinished }) => {
  for (const { words } of STORIES.get('forgets-vote')?.story ?? []) {
    const english = { on: undefined, off: undefined, ...words };
    onTestFinished(() => void Object.assign(words, english));
    Object.assign(words, { tell: 'B stimmt ab.', on: 'Einmal.', off: 'Zweimal.' });
  }
  await page.viewport(1280, 800);
  const dialog = await open('forgets-vote');
  await userEvent.keyboard(` ${'{ArrowRight}'.repeat(10)}`);
  const [stage] = all(dialog, 'tabraft-stage');
  await expect
    .poll(() => stage?.shadowRoot?.querySelector('[data-name="B"] .term')?.textContent)
    .toMatch(/vote.* A/);
});

/** Faster than a real key. */
async function press(dialog: StoryDialog, key: string): Promise<void> {
  all(dialog, 'dialog')[0]?.dispatchEvent(new KeyboardEvent('keydown', { key }));
  await dialog.updateComplete;
}

test('the opening story plays automatically and ends by offering to open another tab', async () => {
  const app = new LabApp();
  const asked: Action[] = [];
  app.controller = new FakeController(readyView());
  app.addEventListener(
    'tabraft-action',
    (event) => {
      asked.push(event.detail);
      event.stopImmediatePropagation();
    },
    { capture: true },
  );
  const dialog = await open('opening', app);
  const calls = () => dialog.renderRoot.querySelector('tabraft-stage')?.view?.live.calls ?? [];
  await expect.poll(() => calls().length, { timeout: 10_000 }).toBe(1);
  await userEvent.keyboard('{ArrowRight}'.repeat(16));
  await button('Open another tab').click();
  await closed;
  expect(asked).toEqual([{ kind: 'open-tab' }]);
});

test('an unknown story name shows the list of stories', async () => {
  const dialog = await open('nonsense');
  await expect.element(page.getByRole('alert')).toHaveTextContent('There is no story named “nonsense”.');
  expect(all(dialog, 'a').map((link) => link.getAttribute('href'))).toEqual(
    [...STORIES.keys()].map((name) => `#story=${name}`),
  );
});
