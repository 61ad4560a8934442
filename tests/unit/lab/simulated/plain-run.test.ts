import { expect, test } from 'vitest';
import { linkOf, scriptIn } from '../../../../src/sim/steered/link.ts';
import type { Act, Setup } from '../../../../src/sim/steered/script.ts';
import { SteeredTimeline } from '../../../../src/sim/steered/timeline.ts';

const PLAIN = {
  kind: 'plain',
  name: '',
  seed: 1,
  nodes: 3,
  learners: 0,
  diskMs: 10,
  appendBytes: 4096,
  mutant: null,
} as const;

/** Each act has a second to settle. */
async function played(acts: Act[], setup: Setup = PLAIN): Promise<SteeredTimeline> {
  const timeline = new SteeredTimeline(setup, []);
  await timeline.advance({ ms: 50 });
  for (const act of acts) {
    await timeline.perform(act);
    await timeline.advance({ ms: timeline.run.position[1] + 1000 });
  }
  return timeline;
}

test('a plain Raft cluster does not replace a crashed voter, so it appends no internal entry', async () => {
  const acts: Act[] = [
    ['campaign', 'A'],
    ['crash', 'C'],
  ];
  const timeline = await played(acts, { ...PLAIN, learners: 1 });
  await timeline.advance({ ms: 120_000 });
  expect(timeline.run.world.members().map(({ raft }) => raft.log.lastIndex)).toEqual([2, 2, 2, 2]);
});

test('a link cannot ask for appends of more than 64 KiB', () => {
  const opened = (appendBytes: number) =>
    typeof scriptIn(linkOf({ setup: { ...PLAIN, appendBytes }, steps: [], at: [0, 0], hash: '' }));
  expect([opened(65_536), opened(65_537)]).toEqual(['object', 'string']);
});
