import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { transitionsOf } from '../../tools/explore/explore.ts';
import { finalState } from '../../tools/explore/report/grid.ts';
import { invitationTo } from '../../tools/explore/report/link.ts';
import { Cluster } from '../../tools/explore/walk/cluster.ts';
import { pictureAfter } from '../../src/lab/counterexample/frame.ts';
import { tag } from '../../src/lab/texts/stage.ts';
import { MAX_STEPS, membersAfter, type Recording } from '../../src/lab/counterexample/recording.ts';
import { temporaryFolder } from '../exercise/support.ts';
import { server, TWO_STEPS } from '../unit/lab/counterexample/support.ts';
import { command, linkedIn } from './support.ts';

it('the counterexample link contains the printed steps, with their messages, calls and disk states', async () => {
  const { output } = command('--members 1+2 --operations change,write --mutant commit-during-hand-over');
  const recording = await linkedIn(output);
  const { start, steps, messages, calls, violation } = recording;
  expect(output.startsWith(start)).toBe(true);
  expect(output).toContain('\nhttp://localhost:5173/#counterexample=');
  expect(steps.map(({ text }) => text)).toEqual(output.match(/(?<=^ +\d+\. ).*/gm));
  expect(messages.filter(({ receivedAt }) => receivedAt.length > 0)).toMatchObject([
    { from: 'A', to: 'B', text: 'entry 4 of term 2', sentAt: 1, receivedAt: [2] },
    { from: 'B', to: 'A', text: 'acknowledgement of entry 4 of term 2', sentAt: 3, receivedAt: [4] },
  ]);
  expect(calls).toEqual([
    { at: 'A', kind: 'write', value: '1', askedAt: 1, answer: { outcome: 'ok', at: 5 } },
  ]);
  expect(membersAfter(recording, 5)).toMatchObject([
    {
      role: 'leader',
      commitIndex: 4,
      durableIndex: 3,
      value: 1,
      disk: 'term 2, voted for A, up to entry 3 of term 2',
    },
    { role: 'learner', commitIndex: 3, durableIndex: 4, value: null },
    { role: 'learner', durableIndex: 3 },
  ]);
  expect(violation).toMatchObject({ invariant: 'durability', members: ['A'], index: 4 });
});

it('a stale read misses a client’s write, and returns the value that its member had', async () => {
  const { output } = command('--members 3 --operations campaign,write,read --mutant read-without-quorum');
  const { steps, calls, violation } = await linkedIn(output);
  expect(steps.map(({ member }) => member)).toContainEqual(
    expect.objectContaining({ name: 'B', role: 'candidate', granted: ['B'] }),
  );
  expect(calls).toMatchObject([
    { kind: 'write', value: '1', answer: { outcome: 'ok' } },
    { at: 'A', kind: 'read', value: null, answer: { outcome: 'ok' } },
  ]);
  expect(violation.detail).toContain('misses the write in entry 5 of term 3');
});

it.each(['campaign,read', 'campaign,change,read'])(
  'a read that misses no write is not stale: %s',
  (operations) => {
    const { status, output } = command(
      `--protocol lab --operations ${operations} --mutant read-without-quorum`,
    );
    expect(status, output).toBe(0);
  },
);

it('a step says when a member refuses its vote', () => {
  const { model } = transitionsOf({ protocol: 'room', members: '3' }, null);
  const cluster = new Cluster(model);
  for (const node of cluster.nodes.slice(1)) cluster.perform(node, 'campaign');
  for (const write of cluster.backlog.filter(({ event }) => event.kind === 'disk')) cluster.deliver(write);
  expect(cluster.backlog.map(({ event }) => model.narrate(cluster.nodeOf(event), event))).toContain(
    "C receives B's vote request of term 3. It refuses its vote.",
  );
});

it('a duplicated ABD message arrives twice', async () => {
  const { output } = command(
    '--members 3 --operations write,duplicate --slow all --mutant abd-counts-copies',
  );
  const { messages, steps } = await linkedIn(output);
  expect(messages.filter(({ receivedAt }) => receivedAt.length === 2)).toHaveLength(1);
  const phases = steps.flatMap(({ member }) => (member?.algorithm === 'abd' ? (member.operation ?? []) : []));
  expect(phases.at(-1)).toMatchObject({ kind: 'write', storing: { counter: 1 } });
  expect(phases.at(-1)?.queried).toEqual(['A', 'B']);
  expect(output).toMatch(/Final disks:[^]*B {2}value \d+ with tag 1·A·\d+, ready for epoch 1\n/);
});

it('an ABD counterexample shows the values in its steps and its violation', () => {
  const { output } = command(
    '--members 1+1 --operations write,change --slow all --mutant abd-early-handover',
  );
  expect(output.match(/(?<=^ +\d+\. ).*/gm)?.slice(-3)).toEqual([
    'B stores its readiness for epoch 2 on disk.',
    'B is asked to write 11. It starts to write value 11 with tag 1·B·11.',
    'B stores value 11 with tag 1·B·11 on disk. It tells its client "ok" with the value 11.',
  ]);
  expect(output).toContain('would miss an acknowledged value (11).');
});

it('concurrent writes of one member have different tags in the text and on the stage', async () => {
  const { output } = command('--members 2 --operations write,write --mutant abd-overwrites');
  const expected = new Set(['11 with tag 1·A·11', '12 with tag 1·A·12']);
  expect(new Set(output.match(/\d+ with tag [\w·]+/g))).toEqual(expected);
  const recording = await linkedIn(output);
  const drawn = recording.steps
    .flatMap((_, at) => pictureAfter(recording, at + 1).live.nodes)
    .flatMap(({ detail: { registers } }) =>
      [registers?.held ?? [], registers?.operation?.storing ?? []].flat(),
    );
  expect(new Set(drawn.map((each) => `${String(each.value)} with tag ${tag(each)}`))).toEqual(expected);
});

it('the crash step of an ABD replica shows the value that it loses', () => {
  const cluster = new Cluster(transitionsOf({ protocol: 'abd', members: '1' }, null).model);
  const node = cluster.nodes[0] ?? expect.fail();
  cluster.perform(node, 'write');
  expect(cluster.model.narrate(node, cluster.choices(node, 'crash')[0] ?? expect.fail())).toBe(
    'A crashes and restarts. It loses value 11 with tag 1·A·11.',
  );
});

it('a violation during cluster startup is also reported with steps', async () => {
  const { output } = command('--members 1 --mutant own-write-not-awaited');
  const { start, steps } = await linkedIn(output);
  expect(start).toContain('while the cluster starts');
  expect(steps.at(0)?.text).toBe('A starts.');
  expect(steps.at(-1)?.text).toContain('commits up to entry 3 of term 2');
});

it('the grid distinguishes terms, commits, disks and snapshots', () => {
  const log = [2, 3].map((term) => ({ term, content: 1 }));
  const members = [
    server('A', { first: 2, log, commitIndex: 2, durableIndex: 2 }),
    server('B', { commitIndex: 0 }),
  ];
  expect(
    finalState({ ...TWO_STEPS, members, steps: [] })
      .split('\n')
      .slice(2),
  ).toEqual([
    '  index  1   2    3',
    '  A      -   t2*  (t3)  follower in term 2',
    '  B      t2             follower in term 2',
  ]);
});

const LONG: Recording = {
  ...TWO_STEPS,
  steps: Array.from({ length: 500 }, (_, at) => ({ text: String(Math.sin(at)), member: null })),
};

it('a long link is written to a file', async () => {
  const invitation = invitationTo(LONG, join(temporaryFolder(), 'logs'));
  expect(invitation).toMatch(/\nfile:\S+\.html$/);
  expect(await linkedIn(invitation)).toEqual(LONG);
});

it('a long link is printed if its file cannot be written', async () => {
  const notAFolder = join(temporaryFolder(), 'logs');
  writeFileSync(notAFolder, '');
  const invitation = invitationTo(LONG, notAFolder);
  expect(invitation).toContain('Cannot save the link');
  expect(await linkedIn(invitation)).toEqual(LONG);
});

it('a run that the lab would reject gets no link', () => {
  const steps = Array.from({ length: MAX_STEPS + 1 }, () => ({ text: '', member: null }));
  expect(invitationTo({ ...TWO_STEPS, steps })).toBe('This run exceeds the limits of what the lab can show.');
});
