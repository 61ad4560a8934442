import type { FaultRule } from '../../shared/config/fault-rule.ts';
import { strangerAmong } from './rules.ts';

/** A preset's arguments. `names` lists the members to apply it to, and `members` lists all members of the cluster. */
export interface PresetInput {
  readonly names: readonly string[];
  readonly members: readonly string[];
}

export interface Preset<Name extends string = string> {
  readonly name: Name;
  /** A description of the preset for users. `usage` shows its arguments. */
  readonly about: string;
  readonly usage: string;
  /** True if the preset requires at least one member name as an argument. */
  readonly needsName?: true;
  /** Returns the preset's fault rules, or an error message if the names are invalid. */
  rules(input: PresetInput): FaultRule[] | string;
}

/** Separates the two groups of names in the arguments of the `split` preset. */
export const GROUP_SEPARATOR = '|';

const but = (members: readonly string[], ...without: readonly string[]): string[] =>
  members.filter((name) => !without.includes(name));

/** Drops all messages from one group to the other. Returns no rule if either group is empty. */
function cut(id: string, from: readonly string[], to: readonly string[]): FaultRule[] {
  return from.length === 0 || to.length === 0 ? [] : [{ id, kind: 'drop', from: [...from], to: [...to] }];
}

function apart(id: string, one: readonly string[], other: readonly string[]): FaultRule[] {
  return [...cut(`${id}:there`, one, other), ...cut(`${id}:back`, other, one)];
}

const MAX_GROUP_ID_LENGTH = 40;

/** Names a group within a rule's id. A long list is shortened to its first name and a count of the others. */
function groupId(names: readonly string[]): string {
  const all = names.join('+');
  return all.length <= MAX_GROUP_ID_LENGTH ? all : `${names[0] ?? ''}+${names.length - 1}`;
}

/**
 * Builds two rules for each named member, for its outgoing and incoming messages. If `names` is empty, builds one rule
 * for all messages.
 */
function around(
  names: readonly string[],
  rule: (side: Pick<FaultRule, 'from' | 'to'>, id: string) => FaultRule,
) {
  if (names.length === 0) return [rule({}, 'all')];
  return names.flatMap((name) => [rule({ from: name }, `${name}:out`), rule({ to: name }, `${name}:in`)]);
}

/** The rules that cut one member off from all others. */
export function isolation(name: string): FaultRule[] {
  return around([name], (side, id) => ({ id: `isolate:${id}`, kind: 'drop', ...side }));
}

const isolate: Preset<'isolate'> = {
  name: 'isolate',
  about: 'cuts off each named member from all others, in both directions',
  usage: 'isolate NAME…',
  needsName: true,
  rules({ names }) {
    if (names.length === 0) return 'expected the members to cut off';
    return names.flatMap(isolation);
  },
};

const split: Preset<'split'> = {
  name: 'split',
  about:
    'two groups that cannot talk to each other: the named members and the rest, or the names before and after a "|"',
  usage: 'split NAME… [| NAME…]',
  needsName: true,
  rules({ names, members }) {
    const at = names.indexOf(GROUP_SEPARATOR);
    const one = at < 0 ? names : names.slice(0, at);
    const other = at < 0 ? but(members, ...names) : names.slice(at + 1);
    if (one.length === 0 || other.length === 0) return 'expected two groups, neither of them empty';
    if (one.some((name) => other.includes(name))) return 'expected each member in one group';
    return apart(`split:${groupId(one)}`, one, other);
  },
};

const majoritiesRing: Preset<'majorities-ring'> = {
  name: 'majorities-ring',
  about: 'every member reaches a majority, but each reaches a different one',
  usage: 'majorities-ring [NAME…]',
  rules({ names, members }) {
    const ring = names.length === 0 ? members : names;
    if (ring.length < 3) return 'expected at least three members';
    const majority = Math.floor(ring.length / 2) + 1;
    // Each member receives messages only from its nearest majority in the ring, at offsets 0, +1, -1, +2 and so on.
    const offsets = Array.from({ length: majority }, (_, at) => (at % 2 === 1 ? (at + 1) / 2 : -at / 2));
    return ring.flatMap((name, position) => {
      const heard = offsets.map((offset) => ring.at((position + offset) % ring.length) ?? name);
      return cut(`majorities-ring:${name}`, but(ring, ...heard), [name]);
    });
  },
};

const bridge: Preset<'bridge'> = {
  name: 'bridge',
  about: 'two halves that cannot talk to each other, only to the named member',
  usage: 'bridge NAME',
  needsName: true,
  rules({ names: [name, ...more], members }) {
    if (name === undefined || more.length > 0) return 'expected the one member that both halves can reach';
    const others = but(members, name);
    if (others.length < 2) return 'expected at least two other members';
    const half = Math.floor(others.length / 2);
    return apart(`bridge:${name}`, others.slice(0, half), others.slice(half));
  },
};

const oneWay: Preset<'one-way'> = {
  name: 'one-way',
  about: 'drops messages from the first member to the other named members, or to all members',
  usage: 'one-way NAME [NAME…]',
  needsName: true,
  rules({ names: [name, ...others] }) {
    if (name === undefined) return 'expected the member that the others must not hear';
    if (others.includes(name)) return 'expected other members after the first';
    const to = others.length === 0 ? {} : { to: others };
    return [{ id: `one-way:${name}`, kind: 'drop', from: name, ...to }];
  },
};

const flaky: Preset<'flaky'> = {
  name: 'flaky',
  about: 'links drop 20% of messages, duplicate 10% and reorder 20%',
  usage: 'flaky [NAME…]',
  rules: ({ names }) =>
    [['drop', 0.2] as const, ['duplicate', 0.1] as const, ['reorder', 0.2] as const].flatMap(
      ([kind, probability]) =>
        around(names, (side, id) => ({ id: `flaky:${kind}:${id}`, kind, probability, ...side })),
    ),
};

const slow: Preset<'slow'> = {
  name: 'slow',
  about: 'links delay each message by 200 to 600 ms',
  usage: 'slow [NAME…]',
  rules: ({ names }) =>
    around(names, (side, id) => ({ id: `slow:${id}`, kind: 'delay', delayMs: [200, 600], ...side })),
};

/** Unlike other presets, these rules are set and cleared one member at a time, by the page's `swizzle` operation. */
const swizzle: Preset<'swizzle'> = {
  name: 'swizzle',
  about:
    'stalls the members one by one, then releases them in a different order; stalled messages arrive late',
  usage: 'swizzle [NAME…]',
  rules({ names, members }) {
    const clogged = names.length === 0 ? members : names;
    return around(clogged, (side, id) => ({ id: `swizzle:${id}`, kind: 'hold', ...side }));
  },
};

export const PRESETS = [isolate, split, majoritiesRing, bridge, oneWay, flaky, slow, swizzle] as const;

export type PresetName = (typeof PRESETS)[number]['name'];

/** Returns a preset's rules, or an error message. */
export function presetRules(name: string, input: PresetInput): FaultRule[] | string {
  const preset = PRESETS.find((candidate) => candidate.name === name);
  if (preset === undefined)
    return `There is no preset "${name}", only ${PRESETS.map((known) => known.name).join(', ')}.`;
  const { names, members } = input;
  const stranger = strangerAmong(but(names, GROUP_SEPARATOR), members);
  if (stranger !== null) return stranger;
  if (new Set(names).size !== names.length) return `preset "${name}": expected each member once`;
  const rules = preset.rules(input);
  return typeof rules === 'string' ? `preset "${name}" (${preset.usage}): ${rules}` : rules;
}
