import { expect, test } from 'vitest';
import { createRandom } from '../../../../src/core/common/random.ts';
import { WORKLOADS } from '../../../../src/harness/workloads/all.ts';
import { Clients } from '../../../../src/harness/workloads/clients.ts';
import type { Call, Finding, Workload } from '../../../../src/harness/workloads/workload.ts';
import { Process } from '../../../../src/sim/common/scheduler.ts';
import { VirtualTime } from '../../../../src/sim/threads/virtual-time.ts';
import { MEMBERS } from './histories.ts';

/** A short run on members that `answer` stands for. */
function run(
  workload: Workload,
  answer: (call: Call, member: string, nowMs: number) => unknown,
): Promise<Finding | null> {
  const time = new VirtualTime(1);
  const clients = new Clients({
    clock: new Process(time.scheduler),
    members: MEMBERS,
    progressLimitMs: 5000,
    invoke: (member, call) => Promise.resolve({ outcome: 'ok', result: answer(call, member, time.now) }),
  });
  const generate = workload.generator({ random: createRandom(1), prefix: 'new-', methods: [] });
  const work = async (): Promise<Finding | null> =>
    (await clients.begin(workload)) ??
    (await clients.expectAnswers(generate, ['write', 'read'], '')) ??
    (await clients.finish(workload, generate)) ??
    workload.check(clients.history);
  return time.run(work());
}

function counterWith(
  error: (member: string, nowMs: number, adds: number) => number,
): Promise<Finding | null> {
  let total = 700;
  let adds = 0;
  return run(WORKLOADS.counter, ({ f, args }, member, nowMs) => {
    if (f === 'read') return total + error(member, nowMs, adds);
    adds += 1;
    return (total += args[0] as number);
  });
}

function setWith(extra: (member: string, adds: number) => string[]): Promise<Finding | null> {
  const elements: unknown[] = [];
  return run(WORKLOADS.set, ({ f, args }, member) =>
    f === 'add' ? elements.push(args[0]) : [...elements, ...extra(member, elements.length)],
  );
}

test('a counter starts at the total on which the members come to agree', async () => {
  expect(await counterWith((member, nowMs) => (member === 'A' && nowMs < 1000 ? -5 : 0))).toBeNull();
});

test('a counter fails if it forgets its earlier total', async () => {
  const finding = await counterWith((_, __, adds) => (adds > 0 ? -700 : 0));
  expect(finding?.text).toContain('The counter began at 700');
});

test('a counter gets no verdict if its members never agree on the start', async () => {
  expect(await counterWith((member) => (member === 'A' ? 1 : 0))).toMatchObject({
    isUndecided: true,
    text: 'The members disagreed for 5 s (--progress-limit) before the run began.',
  });
});

test('a set may spread what one member had before the run, but nothing else', async () => {
  expect(await setWith((member, adds) => (member === 'C' || adds > 0 ? ['old'] : []))).toBeNull();
  expect(await setWith((_, adds) => (adds > 0 ? ['old'] : []))).toMatchObject({ property: 'invented value' });
});
