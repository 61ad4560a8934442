import { beforeEach, describe, expect, test } from 'vitest';
import { page, userEvent, type Locator } from 'vitest/browser';
import type { FaultRule } from '../../src/lab/model/api.ts';
import type { Action } from '../../src/lab/common/action.ts';
import { clusterOf, isolationOf, onLink, splitOf, withStates } from './cluster-of.ts';
import { FONTS, setFont } from './fonts.ts';
import { expectInSight } from './reachable.ts';
import {
  all,
  button,
  card,
  link,
  openPageForEachTest,
  resize,
  show,
  stage,
  textsOf,
  toggleDetails,
  untilDrawn,
} from './stage-page.ts';

openPageForEachTest();

/** What the stage has asked for. The page does not get these actions. */
let asked: Action[];

beforeEach(() => {
  asked = [];
  stage().addEventListener('tabraft-action', (event) => {
    asked.push(event.detail);
    event.stopPropagation();
  });
});

const menu = (): Locator => page.getByRole('group', { name: /^Actions for/ });
const offer = (name: string): Locator => menu().getByRole('button', { name, exact: true });
const hasFocus = (control: Locator): boolean => control.element().matches(':focus');
const setting = (rules: readonly FaultRule[]): Action[] => rules.map((rule) => ({ kind: 'set-rule', rule }));
const clearing = (rules: readonly FaultRule[]): Action[] =>
  rules.map(({ id }) => ({ kind: 'clear-rule', id }));

/** Faster than a real click. */
async function press(control: Locator | HTMLElement): Promise<void> {
  (control instanceof HTMLElement ? control : (control.element() as HTMLElement)).click();
  await untilDrawn();
}

/** The actions that an offer under *More*, or before it, asks for. */
async function actionsOf(opener: Locator, name: string): Promise<Action[]> {
  await press(opener);
  await press(offer('More'));
  await press(offer(name));
  return asked.splice(0);
}

describe('a member’s menu', () => {
  test('has three choices, and the rest under More', async () => {
    await card('B').click();
    await expect.element(menu()).toHaveAccessibleName('Actions for B');
    expect(textsOf('.menu button')).toEqual(['Crash', 'Isolate', 'Pause', 'More']);
    await offer('More').click();
    expect(textsOf('.more button')).toEqual(['Make leader', 'Force election', 'Restart', 'Wipe', 'Remove']);
  });

  test('dispatches each action for that member', async () => {
    const kinds = {
      Crash: 'crash',
      Isolate: 'isolate',
      Pause: 'pause',
      'Make leader': 'lead',
      'Force election': 'campaign',
      Restart: 'restart',
      Wipe: 'wipe',
      Remove: 'remove',
    };
    for (const [name, kind] of Object.entries(kinds))
      expect(await actionsOf(card('B'), name)).toEqual([{ kind, name: 'B' }]);
  });

  test('offers the actions that apply to the member’s state', async () => {
    await show({ ...withStates(clusterOf(4, 3), { B: 'stopped', C: 'paused' }), rules: isolationOf('A') });
    expect(await actionsOf(card('A'), 'Heal')).toEqual([{ kind: 'heal', name: 'A' }]);
    expect(await actionsOf(card('B'), 'Restart')).toEqual([{ kind: 'restart', name: 'B' }]);
    expect(await actionsOf(card('C'), 'Resume')).toEqual([{ kind: 'resume', name: 'C' }]);
    expect(await actionsOf(card('D'), 'Make voter')).toEqual([{ kind: 'promote', name: 'D' }]);
  });

  test('disables unavailable actions', async () => {
    const disabledAt = async (name: string): Promise<string[]> => {
      await press(card(name));
      await press(offer('More'));
      return textsOf('.menu :disabled');
    };
    await show(withStates(clusterOf(3), { B: 'stopped' }));
    expect(await disabledAt('B')).toEqual(['Pause', 'Force election', 'Wipe']);
    await show(clusterOf(1));
    expect(await disabledAt('A')).toEqual(['Make leader', 'Remove']);
  });

  test('closes when its member leaves', async () => {
    await press(card('C'));
    expect(all('.menu')).toHaveLength(1);
    await show(clusterOf(2));
    await show(clusterOf(3));
    expect(all('.menu')).toEqual([]);
  });
});

describe('a link’s menu', () => {
  test('has three choices, and the rest under More', async () => {
    await link('A', 'B').click();
    await expect.element(menu()).toHaveAccessibleName('Actions for the link between A and B');
    expect(textsOf('.menu button')).toEqual(['Cut', 'Slow', 'Flaky', 'More']);
    await offer('More').click();
    expect(textsOf('.more button')).toEqual(['Hold', 'Duplicate', 'Reorder', 'Heal']);
    await expect.element(offer('Heal')).toBeDisabled();
  });

  test('sets each fault in both directions, and heals it', async () => {
    const faults: Record<string, Omit<FaultRule, 'id'>> = {
      Cut: { kind: 'drop' },
      Slow: { kind: 'delay', delayMs: [200, 600] },
      Hold: { kind: 'hold' },
      Duplicate: { kind: 'duplicate' },
      Reorder: { kind: 'reorder' },
    };
    for (const [name, fault] of Object.entries(faults)) {
      const rules = onLink('B', 'C', fault);
      expect(await actionsOf(link('B', 'C'), name)).toEqual(setting(rules));
      await show({ rules });
      expect(await actionsOf(link('B', 'C'), 'Heal')).toEqual(clearing(rules));
    }
  });

  test('applies the preset’s rules for Flaky, and replaces them all with the next fault', async () => {
    const actions = await actionsOf(link('B', 'C'), 'Flaky');
    const rules = actions.flatMap((action) => (action.kind === 'set-rule' ? action.rule : []));
    expect(rules.map(({ from, kind, probability }) => [from, kind, probability])).toEqual(
      ['B', 'C'].flatMap((from) => [
        [from, 'drop', 0.2],
        [from, 'duplicate', 0.1],
        [from, 'reorder', 0.2],
      ]),
    );
    await show({ rules });
    expect(textsOf('.disturbed .words')).toEqual(['20% loss']);
    expect(new Set(await actionsOf(link('B', 'C'), 'Hold'))).toEqual(
      new Set([
        ...setting(onLink('B', 'C', { kind: 'hold' })),
        ...clearing(rules.filter(({ kind }) => kind !== 'drop')),
      ]),
    );
  });

  test('is reachable by keyboard in a large cluster, where only the selected member’s links have buttons', async () => {
    await show(clusterOf(9));
    await expect.element(link('A', 'I')).toBeVisible();
    expect(link('B', 'I').query()).toBeNull();
    await card('I').click();
    await userEvent.keyboard('{Escape}{Tab}{Tab}{Enter}');
    await expect.element(menu()).toHaveAccessibleName('Actions for the link between B and I');
    await userEvent.keyboard('{Escape}');
    expect(hasFocus(link('B', 'I'))).toBe(true);
  });
});

describe.each([
  ['a member', () => card('B'), [{ kind: 'crash', name: 'B' }]],
  ['a link', () => link('A', 'B'), setting(onLink('A', 'B', { kind: 'drop' }))],
])('the menu of %s', (_, opener, firstActions) => {
  test('follows its trigger in the Tab order, and restores the focus after an action', async () => {
    opener().element().focus();
    await userEvent.keyboard('{Enter}');
    await expect.element(opener()).toHaveAttribute('aria-expanded', 'true');
    await userEvent.keyboard('{Tab}{Enter}');
    expect(asked).toEqual(firstActions);
    expect(all('.menu')).toEqual([]);
    expect(hasFocus(opener())).toBe(true);
  });

  test('opens More by keyboard, and Escape returns the focus', async () => {
    opener().element().focus();
    await userEvent.keyboard('{Enter}{Tab}{Tab}{Tab}{Tab}{Enter}{Tab}');
    await expect.element(offer('More')).toHaveAttribute('aria-expanded', 'true');
    expect(all('.menu :focus')).toEqual([all('.more button')[0]]);
    await userEvent.keyboard('{Escape}');
    await expect.element(opener()).toHaveAttribute('aria-expanded', 'false');
    expect(all('.menu')).toEqual([]);
    expect(hasFocus(opener())).toBe(true);
    expect(asked).toEqual([]);
  });

  test('closes on an outside click, on a click on its trigger, or when another menu opens', async () => {
    for (const target of [page.getByText('A is the leader.', { exact: true }), opener()]) {
      await opener().click();
      expect(all('.menu')).toHaveLength(1);
      await target.click();
      expect(all('.menu')).toEqual([]);
    }
    await opener().click();
    await card('C').click();
    await expect.element(menu()).toHaveAccessibleName('Actions for C');
    expect(asked).toEqual([]);
  });
});

/** From the centre of a choice to the nearest point of its object, in pixels. */
function distanceOf(choice: Element, object: Element): number {
  const { left, top, width, height } = choice.getBoundingClientRect();
  const box = object.getBoundingClientRect();
  const x = left + width / 2;
  const y = top + height / 2;
  return Math.hypot(Math.max(0, box.left - x, x - box.right), Math.max(0, box.top - y, y - box.bottom));
}

describe.each(FONTS)('in a %s font', (font) => {
  beforeEach(() => setFont(font));

  test.each([
    [390, 844],
    [1280, 800],
    [1920, 1080],
  ])('each menu opens next to its trigger, and is fully visible at %i by %i px', async (width, height) => {
    await resize(width, height);
    for (const count of [1, 3, 5, 9]) {
      await show(clusterOf(count));
      for (const selector of ['.card', '.link'])
        for (const object of all(selector)) {
          await press(object);
          const [first = object, ...others] = all('.choices button');
          expect(others).toHaveLength(3);
          expect(distanceOf(first, object), `${object.dataset['name']} of ${count}`).toBeLessThan(120);
          await press(others.at(-1) ?? object);
          for (const part of [object, ...all('.menu button')]) expectInSight(part);
          await press(object);
        }
    }
  });
});

describe('a link', () => {
  test('is labelled with its fault, and with the direction of a one-way fault', async () => {
    const told: [readonly FaultRule[], string, string][] = [
      [[], '', 'The link between A and B is healthy'],
      [onLink('A', 'B', { kind: 'drop' }), 'cut', 'The link between A and B is cut'],
      [
        onLink('A', 'B', { kind: 'delay', delayMs: [100, 200] }),
        'slow: 150 ms',
        'The link between A and B is slow',
      ],
      [
        onLink('A', 'B', { kind: 'drop', probability: 0.3 }),
        '30% loss',
        'The link between A and B is dropping messages',
      ],
      [onLink('A', 'B', { kind: 'hold' }), 'held', 'The link between A and B is holding messages'],
      [
        [{ id: 'back', kind: 'drop', from: 'B', to: 'A' }],
        'cut B→A',
        'The link from A to B is healthy, and the reverse direction is cut',
      ],
    ];
    for (const [rules, words, name] of told) {
      await show({ rules: [...rules] });
      expect(textsOf('.words')).toEqual([words, '', '']);
      await expect.element(link('A', 'B')).toHaveAccessibleName(name);
    }
  });

  test('shows its fault even in a large cluster, where it has no button while healthy', async () => {
    await show({ ...clusterOf(7), rules: onLink('C', 'F', { kind: 'drop' }) });
    expect(textsOf('[data-name="C,F"] .words')).toEqual(['cut']);
  });

  test('shows its path if it is not direct, whichever end reported that', async () => {
    const cluster = clusterOf(3);
    const [a = '', , c = ''] = cluster.status.members.map(({ id }) => id);
    const paths = [{ [c]: 'turn' }, { [a]: 'server' }, {}] as const;
    await show({ nodes: cluster.nodes.map((each, at) => ({ ...each, paths: paths[at] ?? {} })) });
    await expect
      .element(link('A', 'B'))
      .toHaveAccessibleName(/is healthy\. It runs through the signaling server$/);
    await expect.element(link('B', 'C')).toHaveAccessibleName(/is healthy$/);
    expect(textsOf('.handle .path')).toEqual(['server', 'TURN']);
  });
});

describe('a fault in the stage', () => {
  const MENDERS = '.remedy button, .link + button, .top button';
  const cut = onLink('A', 'B', { kind: 'drop' });

  test.each([
    [
      'Restart B',
      withStates(clusterOf(3), { B: 'stopped' }),
      [{ kind: 'restart', name: 'B' }],
      () => card('B'),
    ],
    ['Resume B', withStates(clusterOf(3), { B: 'paused' }), [{ kind: 'resume', name: 'B' }], () => card('B')],
    ['Heal B', { rules: isolationOf('B') }, [{ kind: 'heal', name: 'B' }], () => card('B')],
    ['Heal the link between A and B', { rules: cut }, clearing(cut), () => link('A', 'B')],
  ])(
    'offers "%s", which moves the focus to the affected member or link',
    async (name, state, actions, object) => {
      expect(all(MENDERS)).toEqual([]);
      await show(state);
      expect(all(MENDERS)).toEqual([button('Heal all').element(), button(name).element()]);
      expect(distanceOf(button(name).element(), object().element())).toBeLessThan(120);
      await button(name).click();
      expect(asked).toEqual(actions);
      await show({});
      expect(all(MENDERS)).toEqual([]);
      expect(hasFocus(object())).toBe(true);
    },
  );

  test('that partitions five members shows one line and one Heal button, and Details labels each cut link', async () => {
    const rules = splitOf(['A', 'B'], ['C', 'D', 'E']);
    await show({ ...clusterOf(5), rules });
    expect(textsOf('.cut .words')).toEqual(['A, B cut off']);
    expect(all('.wall line')).toHaveLength(1);
    await button('Heal the partition').click();
    expect(asked).toEqual(clearing(rules));
    expect(hasFocus(card('A'))).toBe(true);
    await toggleDetails();
    expect(textsOf('.cut .words')).toEqual(Array<string>(6).fill('cut'));
  });

  test('has buttons that no message covers', async () => {
    await show({ rules: [...cut, ...isolationOf('C')] });
    const heightsOf = (selector: string): number[] =>
      all(selector).map((part) => Number(getComputedStyle(part).zIndex));
    const [messages = Infinity] = heightsOf('.raised');
    expect(heightsOf('.remedy, .handle:has(.link + button)').map((height) => height > messages)).toEqual([
      true,
      true,
    ]);
  });

  test('is cleared by "Heal all", which keeps the focus in the stage', async () => {
    await show({ rules: cut });
    await button('Heal all').click();
    expect(asked).toEqual([{ kind: 'clear-all-rules' }]);
    await show({});
    expect(hasFocus(card('A'))).toBe(true);
  });

  test('offers "Open a tab" if a member’s tab is closed', async () => {
    await show(withStates(clusterOf(3), { C: 'gone' }));
    await page.elementLocator(stage()).getByRole('button', { name: 'Open a tab' }).click();
    expect(asked).toEqual([{ kind: 'open-tab' }]);
  });

  test('offers no repair button if a lesson caused it', async () => {
    const rules = cut.map((rule) => ({ ...rule, id: `lesson:${rule.id}` }));
    await show({ ...withStates(clusterOf(3), { C: 'stopped' }), rules });
    expect(textsOf('.words')).toEqual(['cut']);
    expect(all(MENDERS)).toEqual([]);
  });
});

test('each missing member is an empty place that opens a tab', async () => {
  for (const count of [3, 2, 1]) {
    await show(clusterOf(count));
    expect(all('.seat')).toHaveLength(3 - count);
  }
  await page.elementLocator(stage()).getByRole('button', { name: 'Open a tab' }).last().click();
  expect(asked).toEqual([{ kind: 'open-tab' }]);
});
