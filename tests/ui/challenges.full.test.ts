import { afterEach, beforeEach, expect, test } from 'vitest';
import { page, userEvent } from 'vitest/browser';
import { CHALLENGES } from '../../src/lab/simulated/challenges.ts';
import { moves } from '../../src/lab/texts/play.ts';
import { LabApp } from '../../src/lab/shell/app.ts';
import '../../src/lab/common/look/theme.css';
import { SimulatedController } from '../../src/lab/simulated/controller.ts';
import '../../src/lab/shell/simulated-page.ts';
import { SOLUTIONS, WAIT_MS } from '../support/challenge-solutions.ts';
import './all-views.ts';
import { expectInSight, expectReachable } from './reachable.ts';

let app: LabApp;
let controller: SimulatedController;

beforeEach(async () => {
  await page.viewport(390, 844);
  controller = new SimulatedController('');
  app = new LabApp(true);
  app.controller = controller;
  document.body.append(app);
});

afterEach(async () => {
  app.remove();
  await page.viewport(1280, 900);
});

/** Draws the state that the player reaches after its queued work. */
async function drawn(): Promise<void> {
  await controller.player.catchUp();
  app.requestUpdate();
  await app.updateComplete;
  await new Promise(requestAnimationFrame);
}

const panel = () => page.getByRole('region', { name: 'Challenges' });

function focused(root: Document | ShadowRoot = document): Element | null {
  const inner = root.activeElement?.shadowRoot;
  return inner?.activeElement ? focused(inner) : root.activeElement;
}

/** Reaches a control of the panel with Tab or Shift+Tab, and presses the key there. */
async function press(control: Element, key = '{Enter}'): Promise<void> {
  const stops = [
    ...(app.renderRoot
      .querySelector('tabraft-challenges')
      ?.renderRoot.querySelectorAll('select, summary, wa-button') ?? []),
  ];
  const target = stops.findIndex((stop) => stop === control || stop.shadowRoot?.contains(control));
  const present = stops.findIndex((stop) => stop.matches(':focus-within'));
  expect(present, 'the focus is in the panel').not.toBe(-1);
  const tabs = '{Tab}'.repeat(Math.abs(target - present));
  if (target !== present) await userEvent.keyboard(target > present ? tabs : `{Shift>}${tabs}{/Shift}`);
  expect(focused()).toBe(control);
  expectInSight(stops[target] ?? control);
  await userEvent.keyboard(key);
  await drawn();
}

async function pressButton(name: string | RegExp): Promise<void> {
  const button = panel().getByRole('button', { name, exact: true });
  await expect.element(button).toBeVisible();
  await press(button.element());
}

/** Gives the frames that the page would give, and presses Run after each pause that is not the solution's. */
async function wait(): Promise<void> {
  const { player } = controller;
  for (const endMs = player.ms + WAIT_MS; player.ms < endMs && !controller.view.simulated?.grade?.isSolved;) {
    if (player.isPaused) await pressButton('Run');
    await player.onFrame(WAIT_MS);
    await drawn();
  }
}

test(
  'every challenge can be solved by keyboard at phone size, and no control is covered',
  { timeout: 60_000 },
  async () => {
    app.here = 'challenges';
    const choice = panel().getByRole('combobox', { name: 'Challenge' });
    await expect.element(choice).toBeVisible();
    (choice.element() as HTMLElement).focus();
    controller.player.speed = 1;
    for (const { name } of CHALLENGES) {
      await press(choice.element(), '{ArrowDown}');
      await expect.element(panel().getByText('Missing:').first()).toBeVisible();
      expect(controller.view.simulated?.grade).toMatchObject({ name, isSolved: false });
      for (const step of SOLUTIONS[name].split(', ')) {
        const [move = '', at = ''] = step.split(' ');
        if (move === 'wait') await wait();
        else if (move === 'commit') await pressButton('Next commit');
        else await pressButton(move === 'write' ? `Write x=1: ${at}` : `${moves[move as 'read']}: ${at}`);
      }
      await expect.element(panel().getByText(/^Solved/)).toBeVisible();
      await drawn();
      expectInSight(
        panel()
          .getByText(/^Solved/)
          .element(),
      );
      await expect
        .element(panel().getByLabelText('Link to this moment'))
        .toHaveValue(controller.view.simulated?.link ?? 'a link');
      for (const [width, height] of [
        [1280, 800],
        [390, 844],
      ] as const) {
        await page.viewport(width, height);
        await drawn();
        expectReachable();
      }
    }
  },
);

test('on a phone, Play opens with all of its section buttons visible', async () => {
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await expect.element(page.getByRole('button', { name: 'New run' })).toBeVisible();
  await drawn();
  for (const name of ['Free play', 'Challenges', 'Why each rule exists'])
    expectInSight(page.getByRole('button', { name, exact: true }).element());
});

test('a rule links to its story, and its switch stays focused and visible when toggled', async () => {
  app.here = 'rules';
  const rule = 'A new leader commits an entry before serving reads';
  const stories: string[] = [];
  app.addEventListener(
    'tabraft-action',
    ({ detail }) => detail.kind === 'story' && stories.push(detail.name),
  );
  await page.getByRole('button', { name: `Watch the story: ${rule}` }).click();
  expect(stories).toEqual(['early-read-index']);
  const toggle = page.getByRole('switch', { name: `Enabled in free play: ${rule}` });
  for (const mutant of ['early-read-index', null]) {
    await toggle.click();
    await drawn();
    expect(controller.view.simulated?.setup).toMatchObject({ kind: 'free', mutant });
    expect(toggle.element()).toHaveProperty('checked', mutant === null);
    const recipe = page.getByRole('listitem').getByText('To provoke a violation:');
    expect(recipe.elements()).toHaveLength(mutant === null ? 0 : 1);
    expect(focused()).toBe(toggle.element());
    expectInSight(toggle.element());
  }
  expectReachable();
});
