import { describe, expect, test } from 'vitest';
import type { FaultRule } from '../../../../src/shared/config/fault-rule.ts';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { STORIES } from '../../../../src/lab/stories/catalog.ts';
import { record, type Frame, type Take } from '../../../../src/lab/stories/record.ts';
import type { ClientCall, LiveNode, Picture } from '../../../../src/lab/model/view.ts';

type Transit = Frame['transits'][number];

/** The client's last calls about x, with the rule on and with it off. */
const ENDINGS: Readonly<Record<string, readonly [on: string, off: string]>> = {
  'vote-before-durable': ['C x=1 ok, A reads 1', 'C x=1 ok, A reads nothing'],
  'forgets-vote': ['C x=2 ok, B reads 2, C reads 2', 'C x=2 ok, B reads 1, C reads 2'],
  'leader-votes-again': ['A x=1 ok, C reads 1', 'A x=1 ok, C reads nothing'],
  'counts-vote-twice': ['E x=1 ok, A reads 1', 'E x=1 ok, A reads nothing'],
  'length-before-term': ['B x=1 ok, C reads 1', 'B x=1 ok, C reads nothing'],
  'keeps-tail': ['B x=3 ok, A reads 3, B reads 3', 'B x=3 ok, A reads 2, B reads 3'],
  'ack-before-durable': ['A x=1 unknown, C reads nothing', 'A x=1 ok, C reads nothing'],
  'own-write-not-awaited': ['A x=1 unknown, C reads nothing', 'A x=1 ok, C reads nothing'],
  'commit-older-term': ['A x=1 unknown, E reads nothing', 'A x=1 ok, E reads nothing'],
  'commit-index-assigned': ['B reads 1, B reads 1', 'B reads 1, B reads nothing'],
  'half-a-joint-quorum': ['A x=1 waits, B reads nothing', 'A x=1 ok, B reads nothing'],
  'early-read-index': ['A x=1 ok, B reads 1', 'A x=1 ok, B reads nothing'],
  'read-without-quorum': ['B x=2 ok, A reads 2', 'B x=2 ok, A reads 1'],
};

function pictureAfter(take: Take | undefined): Picture {
  const frame = take?.frames.at(-1);
  if (frame === undefined) throw new Error('The step has no frame.');
  return frame.picture;
}

function describeCall({ at, kind, key, value, answer }: ClientCall): string {
  const outcome = answer?.outcome ?? 'waits';
  if (kind === 'write') return `${at} ${key}=${value} ${outcome}`;
  return outcome === 'ok' ? `${at} reads ${value ?? 'nothing'}` : `${at} read ${outcome}`;
}

function callsAfter(take: Take | undefined): string {
  return (pictureAfter(take).live.calls ?? []).map(describeCall).join(', ');
}

/** `term:content` for each entry. Only stored entries are without brackets. */
function entriesOf({ live }: Picture, { detail: { log } }: LiveNode): string[] {
  const labelOf = labelsOf(live.entries);
  return Array.from({ length: log.last }, (_, place) => {
    const own = log.terms.findLast(([first]) => first <= place + 1)?.[1] ?? null;
    const entry = `${own}:${labelOf(place + 1, own, log.entries).text}`;
    return place < log.durableIndex ? entry : `(${entry})`;
  });
}

/** A line for each node, one for the faults, and one for the client. */
function stateAfter(take: Take | undefined): string[] {
  const picture = pictureAfter(take);
  const { live, rules } = picture;
  const nodes = live.nodes.map((node) => {
    const { memberId, role, term, detail } = node;
    const state = `${role} ${term}, vote ${detail.votedFor ?? '-'}, commit ${detail.log.commitIndex}`;
    return `${nameIn(picture, memberId)} ${state}: ${entriesOf(picture, node).join(' ')}`;
  });
  const network = rules.map(describeRule).join(', ') || '-';
  return [...nodes, `network: ${network}`, `client: ${callsAfter(take) || '-'}`];
}

function describeRule({ kind, from = 'all', to = 'all', messages = [] }: FaultRule): string {
  return [kind, ...messages, `${[from].flat().join('')}→${[to].flat().join('')}`].join(' ');
}

function nameIn({ status }: Picture, memberId: string): string {
  return status.members.find(({ id }) => id === memberId)?.name ?? memberId;
}

/** The messages that were sent in the step and got through, although its last picture shows them as dropped. */
function crossingsOfCuts(take: Take): string[] {
  const picture = pictureAfter(take);
  const keyOf = ({ from, to, type, sent }: Transit): string => `${from} ${to} ${type} ${sent}`;
  const earlier = new Set(take.frames[0].transits.map(keyOf));
  const covers = (names: string | string[] | undefined, name: string): boolean =>
    names === undefined || [names].flat().includes(name);
  const crossings = take.frames
    .flatMap(({ transits }) => transits)
    .filter((transit) => transit.end === 'arrives' && !earlier.has(keyOf(transit)))
    .map(({ from, to, type }) => ({ from: nameIn(picture, from), to: nameIn(picture, to), type }))
    .filter(({ from, to, type }) =>
      picture.rules.some(
        (rule) =>
          rule.kind === 'drop' &&
          covers(rule.from, from) &&
          covers(rule.to, to) &&
          covers(rule.messages, type),
      ),
    );
  return [...new Set(crossings.map(({ from, to, type }) => `${type} ${from}→${to}`))];
}

/** The members whose log shows a write of x as committed. */
function committersOfX(take: Take): string[] {
  const picture = pictureAfter(take);
  const holders = picture.live.nodes.filter((node) =>
    entriesOf(picture, node)
      .slice(0, node.detail.log.commitIndex)
      .some((entry) => entry.includes(':x=')),
  );
  return holders.map(({ memberId }) => nameIn(picture, memberId));
}

describe.each([...STORIES])('the story %s', (name, { story, rule }) => {
  let recorded: Promise<[on: Take[], off: Take[]]> | undefined;
  const sides = () =>
    (recorded ??= Promise.all([record(story, null), rule === null ? [] : record(story, rule.mutant)]));

  test('violates no invariant with all rules enabled', async () => {
    const [on] = await sides();
    expect(on.map(({ isLinearizable, violated }) => [isLinearizable, violated])).toEqual(
      story.map(() => [true, null]),
    );
  });

  test.runIf(rule !== null)('ends in a client-visible anomaly only with the rule disabled', async () => {
    const [on, off] = await sides();
    const [right = '?', harm = '?'] = ENDINGS[name] ?? [];
    expect(callsAfter(on.at(-1)).slice(-right.length)).toBe(right);
    expect(callsAfter(off.at(-1)).slice(-harm.length)).toBe(harm);
    expect(off.at(-1)?.isLinearizable).toBe(false);
  });

  /** Each step on each side, with all that the reader sees written about it. */
  const scenes = async (): Promise<{ take: Take; said: string }[]> => {
    const [on, off] = await sides();
    const withWords = (takes: Take[], side: 'on' | 'off') =>
      takes.map((take, step) => ({
        take,
        said: `${story[step]?.words.tell} ${story[step]?.words[side] ?? ''}`,
      }));
    return [...withWords(on, 'on'), ...withWords(off, 'off')];
  };

  test('never ends a step showing a link as cut if a message crossed it in that step', async () => {
    for (const { take, said } of await scenes()) expect(crossingsOfCuts(take), said).toEqual([]);
  });

  test('mentions an in-memory entry if and only if a log shows one', async () => {
    for (const { take, said } of await scenes()) {
      const { nodes } = pictureAfter(take).live;
      const isShown = nodes.some(({ detail: { log } }) => log.durableIndex < log.last);
      expect(isShown, said).toBe(/x=1 (only in|from) memory|copy in its memory/.test(said));
    }
  });

  test('says "now x does not exist" only if no log has committed x', async () => {
    for (const { take, said } of await scenes())
      if (/now x does not exist/i.test(said)) expect(committersOfX(take), said).toEqual([]);
  });

  // After a change, read each sentence of the transcript against the state below it.
  test('shows the states that its captions describe', async () => {
    const [on, off] = await sides();
    const lines = story.flatMap(({ words }, step) => {
      const side = (title: string, take: Take | undefined): string[] => [
        `  ${title}`.trimEnd(),
        ...stateAfter(take).map((line) => `    ${line}`),
      ];
      const isSame = rule === null || String(stateAfter(on[step])) === String(stateAfter(off[step]));
      const states =
        isSame && words.on === undefined
          ? side('both:', on[step])
          : [...side(`on: ${words.on ?? ''}`, on[step]), ...side(`off: ${words.off ?? ''}`, off[step])];
      return [`${step + 1}. ${words.tell}`, ...states];
    });
    const end = `violated: ${off.at(-1)?.violated ?? 'nothing'}`;
    await expect([...lines, end, ''].join('\n')).toMatchFileSnapshot(`transcripts/${name}.txt`);
  });
});

test.for([
  ['ack-before-durable', 'B'],
  ['own-write-not-awaited', 'A'],
] as const)('the story %s shows x=1 only in the memory of %s, on both sides', async ([name, slow]) => {
  const story = STORIES.get(name)?.story;
  if (story === undefined) throw new Error(`There is no story ${name}.`);
  for (const mutant of [null, name]) {
    const [, written] = await record(story, mutant);
    const picture = pictureAfter(written);
    const inMemory = picture.live.nodes.filter((node) => entriesOf(picture, node).includes('(2:x=1)'));
    expect(inMemory.map(({ memberId }) => nameIn(picture, memberId))).toEqual([slow]);
  }
});
