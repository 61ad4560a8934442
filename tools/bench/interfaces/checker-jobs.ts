import { createRandom } from '../../../src/core/common/random.ts';
import type { TransactionStep } from '../../../src/harness/module/module.ts';
import { WORKLOADS, type WorkloadName } from '../../../src/harness/workloads/all.ts';
import { Clients } from '../../../src/harness/workloads/clients.ts';
import { PROGRESS_LIMIT_MS, type Call } from '../../../src/harness/workloads/workload.ts';
import { systemClock } from '../../../src/shared/base/clock.ts';
import { runLoad } from '../load/load.ts';
import type { Job } from './job.ts';

const MEMBERS = ['A', 'B', 'C'];
const IN_FLIGHT = 7;
/** One in this many calls takes effect, but ends as unknown. */
const UNKNOWN_EVERY = 101;

/** Returns the list under a key. It is empty at first. */
type Lists = (key: unknown) => unknown[];

/** Each workload on a single machine, which is correct. */
const MODELS: Readonly<Record<WorkloadName, (call: Call, listOf: Lists) => unknown>> = {
  register: ({ f, args: [key, value] }, listOf) =>
    f === 'put' ? listOf(key).push(value) : (listOf(key).at(-1) ?? null),
  ids: (_call, listOf) => listOf('').push(null),
  set: ({ f, args }, listOf) => (f === 'add' ? listOf('').push(...args) : [...listOf('')]),
  counter({ f, args: [delta] }, listOf) {
    const total = Number(listOf('').at(-1) ?? 0);
    return f === 'add' ? listOf('').push(total + Number(delta)) : total;
  },
  log: ({ f, args: [key, arg] }, listOf) =>
    f === 'append' ? listOf(key).push(arg) - 1 : [...listOf(key).entries()].slice(Number(arg)),
  transactions: ({ args: [steps] }, listOf) =>
    (steps as TransactionStep[]).map(([kind, key, value]) =>
      kind === 'append' ? listOf(key).push(value) : [...listOf(key)],
    ),
};

/** The final reads and the verdict of each workload, after a history as long as that of a test in real tabs. */
export const CHECKER_JOBS = (Object.keys(MODELS) as WorkloadName[]).map((name): Job<null> => ({
  name: `N operations of ${name}`,
  neighbor: name === 'register' ? 'command: check, N operations' : 'N operations of register',
  size: 3100,
  async prepare(_subject, size, prefix) {
    const workload = WORKLOADS[name];
    const clients = clientsOf(name, size);
    const { history } = clients;
    const generate = workload.generator({ random: createRandom(1), prefix, methods: [] });
    await runLoad({ inFlight: IN_FLIGHT, durationMs: null, count: size, keys: 1 }, () =>
      clients.call('A', generate(history.length % 2 === 0 ? 'write' : 'read', history)),
    );
    return async () => {
      const lack = await workload.readFinally(history, MEMBERS, (member, call) => clients.call(member, call));
      const finding = lack ?? workload.check(history);
      if (finding !== null) throw new Error(`A correct history of ${name} does not pass: ${finding.text}`);
    };
  },
}));

/** Some of the first `faultyCalls` calls end as unknown. */
function clientsOf(name: WorkloadName, faultyCalls: number): Clients {
  const lists = new Map<unknown, unknown[]>();
  const listOf: Lists = (key) => lists.get(key) ?? lists.set(key, []).get(key) ?? [];
  let calls = 0;
  return new Clients({
    clock: systemClock,
    members: MEMBERS,
    progressLimitMs: PROGRESS_LIMIT_MS,
    invoke(_member, call) {
      const result = MODELS[name](call, listOf);
      calls += 1;
      const isUnknown = calls <= faultyCalls && calls % UNKNOWN_EVERY === 0;
      return Promise.resolve(
        isUnknown
          ? { outcome: 'unknown', code: 'timed-out', reason: 'No answer.' }
          : { outcome: 'ok', result },
      );
    },
  });
}
