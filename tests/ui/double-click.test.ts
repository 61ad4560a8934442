import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { guardDoubleClicks } from '../../src/lab/shell/double-click.ts';
import { isolationOf } from './cluster-of.ts';
import { lessonView } from './fake-controller.ts';
import { button, callsOf, goTo, openPageForEachTest, resize, show, untilDrawn } from './stage-page.ts';

openPageForEachTest();
beforeAll(() => guardDoubleClicks(document.body));

test.each([1280, 390])(
  'the "Reload all tabs" button never takes the position of "Heal all" at %i px',
  async (width) => {
    await resize(width, 800);
    await show({ canReloadAll: true, rules: isolationOf('B') });
    await expect.element(button('Reload all tabs')).toBeDisabled();
    const heal = button('Heal all').element().getBoundingClientRect();
    await show({ canReloadAll: true });
    await expect.element(button('Reload all tabs')).toBeEnabled();
    expect(button('Reload all tabs').element().getBoundingClientRect().top).toBeGreaterThan(heal.bottom);
  },
);

test.each([1280, 390, 320])(
  'the "Reload all tabs" button keeps its position while the stage is frozen at %i px',
  async (width) => {
    const rectOf = (name: string): DOMRect => button(name).element().getBoundingClientRect();
    await resize(width, 800);
    await expect.element(button('Reload all tabs')).toBeVisible();
    const { right } = rectOf('Reload all tabs');
    await button('Freeze').click();
    await expect.element(button('Live')).toBeVisible();
    expect(rectOf('Reload all tabs').right).toBeCloseTo(right, 0);
    expect(right).toBeLessThan(rectOf('Details').left);
    expect(page.getByRole('slider').element().clientWidth).toBeGreaterThan(24);
  },
);

test.each(['button', 'wa-button'])(
  'a double click does not press a %s again if the first click changed its label',
  async (tag) => {
    const control = document.createElement(tag);
    control.textContent = 'First';
    const pressed: string[] = [];
    control.addEventListener('click', () => {
      pressed.push(control.textContent);
      control.textContent = 'Second';
    });
    document.body.prepend(control);
    onTestFinished(() => control.remove());
    await button('First').dblClick();
    expect(pressed.splice(0)).toEqual(['First']);
    await userEvent.keyboard('{Enter}');
    expect(pressed.splice(0)).toEqual(['Second']);
    await button('Second').dblClick();
    expect(pressed.splice(0)).toEqual(['Second']);
    control.toggleAttribute('data-repeatable');
    await button('Second').dblClick();
    expect(pressed).toEqual(['Second', 'Second']);
  },
);

test.each(['Put', 'Get', 'Run the test', 'Reload all tabs', 'Heal all'])(
  'a double click on "%s" starts one action',
  async (name) => {
    await show({ canReloadAll: true, rules: name === 'Heal all' ? isolationOf('B') : [] });
    const actions: unknown[] = [];
    const record = (event: Event): void => {
      // Keep the page as it is, like a busy page that has not redrawn yet.
      event.stopPropagation();
      actions.push(event);
    };
    document.body.addEventListener('tabraft-action', record, { capture: true });
    onTestFinished(() => document.body.removeEventListener('tabraft-action', record, { capture: true }));
    await button(name).dblClick();
    expect(actions).toHaveLength(1);
  },
);

test('the second click does not reach a dialog that the first click opened', async () => {
  const control = document.createElement('button');
  const dialog = document.createElement('dialog');
  control.textContent = 'Open';
  control.addEventListener('click', () => dialog.showModal());
  dialog.addEventListener('click', () => dialog.close());
  document.body.prepend(control, dialog);
  onTestFinished(() => [control, dialog].forEach((element) => element.remove()));
  await button('Open').dblClick();
  expect(dialog.open).toBe(true);
});

test('two presses of "Run the test" before a redraw start one test', async () => {
  await expect.element(button('Run the test')).toBeVisible();
  const run = button('Run the test').element() as HTMLElement;
  run.click();
  run.click();
  await untilDrawn();
  expect(callsOf('tests.run')).toHaveLength(1);
});

test('two quick clicks turn two screens of a lesson, in either direction', async () => {
  await show({ lesson: lessonView() });
  await goTo('lessons');
  const sentence = page.getByRole('status', { name: 'Lesson' });
  await expect.element(sentence).toHaveTextContent('A is the leader in term 4.');
  await button('Next').dblClick();
  expect(sentence.element()).toHaveTextContent('A is not told.');
  await button('Back').dblClick();
  expect(sentence.element()).toHaveTextContent('A is the leader in term 4.');
});
