import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { guardDoubleClicks } from '../../src/lab/shell/double-click.ts';
import { isolationOf } from './cluster-of.ts';
import { button, openPageForEachTest, resize, show } from './stage-page.ts';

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
    expect(pressed).toEqual(['Second', 'Second']);
  },
);
