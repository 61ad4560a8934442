import { describe, expect, test } from 'vitest';
import { isolation, PRESETS, presetRules } from '../../../../../src/instruments/proxy/presets.ts';
import type { FaultRule } from '../../../../../src/lab/model/api.ts';
import { amountOf, commandFor } from '../../../../../src/lab/inspect/faults/faults.ts';
import { faultRows } from '../../../../../src/lab/inspect/faults/active-faults.ts';
import { offerOf } from '../../../../../src/lab/inspect/faults/presets.ts';
import { transientIsolation } from '../../../../../src/lab/model/script-rules.ts';
import type { PageView, ShownNodeState } from '../../../../../src/lab/model/view.ts';

const nodesIn = (...states: ShownNodeState[]): PageView['nodes'] =>
  states.map((state, at) => ({ name: 'ABCDE'.charAt(at), state }));
const THREE = nodesIn('running', 'running', 'running');
const rowsOf = (rules: FaultRule[], nodes = THREE) => faultRows({ rules, nodes, links: [] });
const sentencesOf = (rules: FaultRule[]) =>
  rowsOf(rules).map(({ sentence }) => sentence.replaceAll('\u00a0', ' '));

function rulesOf(command: string): FaultRule[] {
  const [name = '', ...names] = command.split(' ');
  const rules = presetRules(name, { names, members: ['A', 'B', 'C'] });
  if (typeof rules === 'string') throw new Error(rules);
  return rules;
}

describe('the list of faults', () => {
  test.each([
    ['isolate C', 'C is cut off'],
    ['split A B', 'A and B are cut off from C'],
    ['bridge A', 'B is cut off from C'],
    ['one-way A', 'A cannot send messages'],
    ['one-way A B', 'B cannot receive from A'],
    ['flaky', 'All messages: 20% dropped, 10% duplicated, 20% reordered'],
    ['slow B', 'Messages to and from B: delayed by 200–600 ms'],
    ['swizzle A', 'Messages to and from A: held'],
    ['majorities-ring', 'A cannot receive from C. B cannot receive from A. C cannot receive from B'],
  ])('shows "%s" as one fault, whose button clears all its rules', (command, sentence) => {
    const rules = rulesOf(command);
    expect(sentencesOf(rules)).toEqual([sentence]);
    expect(rowsOf(rules)[0]?.remedy?.commands).toEqual(rules.map(({ id }) => ({ kind: 'clear-rule', id })));
  });

  test('describes a preset’s remaining rules after one is cleared or edited', () => {
    const half = isolation('C').slice(1);
    expect(sentencesOf(half)).toEqual(['C cannot receive messages']);
    expect(
      sentencesOf([...half, { id: 'isolate:C:out', kind: 'drop', from: 'C', messages: ['heartbeat'] }]),
    ).toEqual(['C cannot receive messages. Messages from C: dropped (only heartbeat)']);
  });

  test('merges both directions of a link fault or a test’s isolation into one item', () => {
    const there: FaultRule = { id: 'link:B>A', kind: 'hold', from: 'B', to: 'A' };
    const back: FaultRule = { id: 'link:A>B', kind: 'hold', from: 'A', to: 'B' };
    expect(sentencesOf([there, ...transientIsolation('C'), back])).toEqual([
      'Messages from B to A and back: held',
      'C is cut off',
    ]);
  });

  test('includes crashed and paused members, but not closed tabs', () => {
    expect(rowsOf([], nodesIn('running', 'paused', 'stopped', 'gone'))).toMatchObject([
      { sentence: 'B is paused', remedy: { commands: [{ kind: 'resume', name: 'B' }] } },
      { sentence: 'C has crashed', remedy: { commands: [{ kind: 'restart', name: 'C' }] } },
    ]);
  });

  test('offers no Heal button for a lesson’s faults', () => {
    const rows = rowsOf([{ id: 'lesson:cut', kind: 'drop' }, ...isolation('A')], nodesIn('paused'));
    expect(rows.map(({ remedy }) => remedy?.name)).toEqual([undefined, undefined, 'Heal']);
  });

  test('counts only messages on the links that a fault affects', () => {
    const others = { sent: 99, delivered: 9, delayed: 9, held: 9, duplicated: 9, reordered: 9, lost: 9 };
    const links = [
      { from: 'A', to: 'C', dropped: 40, ...others },
      { from: 'C', to: 'B', dropped: 1, ...others },
      { from: 'A', to: 'B', dropped: 7, ...others },
    ];
    expect(faultRows({ rules: isolation('C'), nodes: THREE, links })[0]?.detail).toBe(
      '41 messages dropped on these links',
    );
  });
});

describe('a preset', () => {
  function offer(name: string, rules: FaultRule[], chosen: string[] = [], nodes = THREE) {
    const preset = PRESETS.find((one) => one.name === name);
    if (preset === undefined) throw new Error(`There is no preset ${name}.`);
    return offerOf(preset, { nodes, rules }, chosen);
  }

  test.each(['isolate C', 'split A', 'bridge A', 'one-way A', 'flaky', 'slow', 'swizzle', 'majorities-ring'])(
    'defaults to "%s" if no member is selected, and a second click heals it',
    (command) => {
      const [name = '', ...names] = command.split(' ');
      const rules = rulesOf(command);
      expect(offer(name, [])).toEqual({ kind: 'set', names, rules });
      expect(offer(name, [...rules, ...transientIsolation('B')])).toEqual({ kind: 'heal', rules });
    },
  );

  test('applies to and heals only the selected members', () => {
    expect(offer('isolate', isolation('C'), ['A'])).toMatchObject({ kind: 'set', names: ['A'] });
    expect(offer('isolate', rulesOf('isolate A C'), ['A'])).toEqual({ kind: 'heal', rules: isolation('A') });
  });

  test('targets a running member, and requires enough members', () => {
    const nodes = nodesIn('running', 'stopped');
    expect(offer('isolate', [], [], nodes)).toMatchObject({ names: ['A'] });
    expect(offer('bridge', [], [], nodes)).toEqual({ kind: 'impossible' });
  });
});

test.each(['delay', 'drop'] as const)(
  'the slider for %s shows its own rule, and clears it at zero',
  (kind) => {
    const command = commandFor(kind, 29);
    if (command.kind !== 'set-rule') throw new Error('The slider sets no rule.');
    expect(amountOf(kind, [...rulesOf('slow'), ...rulesOf('flaky'), command.rule])).toBe(29);
    expect(amountOf(kind, [{ ...command.rule, to: 'A' }])).toBe(0);
    expect(commandFor(kind, 0)).toEqual({ kind: 'clear-rule', id: command.rule.id });
  },
);
