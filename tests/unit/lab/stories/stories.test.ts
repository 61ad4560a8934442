import { describe, expect, test } from 'vitest';
import { labelsOf } from '../../../../src/lab/common/entry-label.ts';
import { STORIES } from '../../../../src/lab/stories/catalog.ts';
import { record, type Take } from '../../../../src/lab/stories/record.ts';
import type { ClientCall, Picture } from '../../../../src/lab/view.ts';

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

/** A line for each node, with `term:content` for each entry. Only stored entries are without brackets. */
function stateAfter(take: Take | undefined): string[] {
  const { live, status } = pictureAfter(take);
  const labelOf = labelsOf(live.entries);
  const nodes = live.nodes.map(({ memberId, role, term, detail: { log, votedFor } }) => {
    const entries = Array.from({ length: log.last }, (_, place) => {
      const own = log.terms.findLast(([first]) => first <= place + 1)?.[1] ?? null;
      const entry = `${own}:${labelOf(place + 1, own, log.entries).text}`;
      return place < log.durableIndex ? entry : `(${entry})`;
    });
    const name = status.members.find(({ id }) => id === memberId)?.name;
    return `${name} ${role} ${term}, vote ${votedFor ?? '-'}, commit ${log.commitIndex}: ${entries.join(' ')}`;
  });
  return [...nodes, `client: ${callsAfter(take) || '-'}`];
}

describe.each([...STORIES])('the story %s', (name, { story, rule }) => {
  let recorded: Promise<[on: Take[], off: Take[]]> | undefined;
  const sides = () =>
    (recorded ??= Promise.all([record(story, null), rule === null ? [] : record(story, rule.mutant)]));

  test('violates nothing with all rules on', async () => {
    const [on] = await sides();
    expect(on.map(({ isLinearizable, violated }) => [isLinearizable, violated])).toEqual(
      story.map(() => [true, null]),
    );
  });

  test.runIf(rule !== null)('ends in harm that the client sees, and only with the rule off', async () => {
    const [on, off] = await sides();
    const [right = '?', harm = '?'] = ENDINGS[name] ?? [];
    expect(callsAfter(on.at(-1)).slice(-right.length)).toBe(right);
    expect(callsAfter(off.at(-1)).slice(-harm.length)).toBe(harm);
    expect(off.at(-1)?.isLinearizable).toBe(false);
  });

  // After a change, read each sentence of the transcript against the state below it.
  test('shows the states that its sentences were written for', async () => {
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
