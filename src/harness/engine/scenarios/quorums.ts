import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { WriteResult } from '../../../shared/base/results.ts';
import type { TestRun } from '../test-run.ts';
import { shown } from '../words.ts';

// Scenarios for a user's algorithm. They know nothing about its protocol, so they drop each of its message types in
// turn. One of them is the message that spreads a write, and without it, the write reaches only its own member. The
// checker judges the result, so an algorithm may refuse any of these operations.

/** One attempt, with enough time for the phases that precede the dropped message. */
const HOPELESS = { attemptMs: 1000, totalMs: 0 };
const BRIEF = { attemptMs: 1000, totalMs: 2500 };

/** Reads a write that reached one member through a majority with that member, and then through one without it. */
export async function partialWrite(run: TestRun): Promise<void> {
  const [a = '', b = '', c = ''] = run.voters;
  await forEachType(run, async (type) => {
    const key = run.key(`partial-${type}`);
    await run.setRules([{ id: 'type', kind: 'drop', from: a, messages: [`custom:${type}`] }]);
    await attemptWrite(run, a, key);
    await connectOnly(run, a, b);
    const first = await attemptRead(run, b, key);
    await connectOnly(run, b, c);
    const second = await attemptRead(run, c, key);
    run.step(`${a} wrote while its "${type}" was dropped; with ${a}, ${first}; without ${a}, ${second}`);
  });
}

/** Lets two members write without seeing each other's value, and then reads through every majority. */
export async function concurrentWrites(run: TestRun): Promise<void> {
  const [a = '', b = '', c = ''] = run.voters;
  await forEachType(run, async (type) => {
    // Without a tie-break, a module prefers either the first or the last of two equal versions, both when it reads and
    // when it stores. Each of the four combinations changes its mind in one of these two orders of readers.
    const one = run.key(`one-${type}`);
    const other = run.key(`other-${type}`);
    const rounds = [
      { connected: [a, c], readers: [a, a] },
      { connected: [b, c], readers: [c, b] },
      { connected: [a, b], readers: [b, a] },
      { connected: [a, c], readers: [a, a] },
    ] as const;
    const dropped = await run.setRules([
      { id: 'type', kind: 'drop', messages: [`custom:${type}`] },
      { id: 'apart', kind: 'drop', from: [a, b], to: [a, b], messages: ['custom'] },
    ]);
    await Promise.all([one, other].flatMap((key) => [attemptWrite(run, a, key), attemptWrite(run, b, key)]));
    const reads: string[] = [];
    for (const { connected, readers } of rounds) {
      await connectOnly(run, ...connected);
      if (reads.length === 0) await run.clearRules(dropped);
      const [read] = await Promise.all([
        attemptRead(run, readers[0], one),
        attemptRead(run, readers[1], other),
      ]);
      reads.push(read);
    }
    run.step(`${a} and ${b} wrote at once while "${type}" was dropped; then ${reads.join(', ')}`);
  });
}

/** The rules that cut these members off from the user's algorithm. Raft is not disturbed. */
export function cutOff(members: readonly string[]): FaultRule[] {
  if (members.length === 0) return [];
  return [
    { id: 'cut:out', kind: 'drop', from: [...members], messages: ['custom'] },
    { id: 'cut:in', kind: 'drop', to: [...members], messages: ['custom'] },
  ];
}

async function forEachType(run: TestRun, stage: (type: string) => Promise<void>): Promise<void> {
  const types = run.module?.types ?? [];
  for (const [done, type] of types.entries()) {
    await stage(type);
    await run.needRules();
    await run.clearRules();
    run.progress((done + 1) / types.length, `"${type}" is done`);
  }
}

/** Leaves a bare majority connected: two of the first three voters, and as many later ones as it needs. */
async function connectOnly(run: TestRun, one: string, other: string): Promise<void> {
  const majority = [one, other, ...run.voters.slice(3)].slice(0, Math.floor(run.voters.length / 2) + 1);
  await run.setRules(cutOff(run.voters.filter((voter) => !majority.includes(voter))));
}

/** Each write has its own client, because a client does one operation at a time. */
function attemptWrite(run: TestRun, member: string, key: string): Promise<WriteResult> {
  return run.newClient('writer', member, HOPELESS).put(key, `of ${member}`);
}

async function attemptRead(run: TestRun, member: string, key: string): Promise<string> {
  const read = await run.newClient('reader', member, BRIEF).get(key);
  run.checkCancelled();
  return read.outcome === 'ok' ? `${member} read ${shown(read.value)}` : `${member} could not read`;
}
