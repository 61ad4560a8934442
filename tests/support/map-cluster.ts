import type { Failure, LabInstruction, LinkCounters, Status } from '../../src/lab/model/api.ts';
import type { ClusterPort } from '../../src/harness/cluster/cluster-port.ts';
import { endpointOf } from '../../src/harness/cluster/endpoint.ts';
import { runLoad, type Load } from '../../src/harness/engine/tests/load.ts';

export const MEMBERS = ['A', 'B', 'C'];
export const failed: Failure = { outcome: 'failed', code: 'no-leader', reason: 'nobody leads' };

/** Does what a member's agent does for the `performance` test, with calls through the port. */
export async function answerLoad(port: ClusterPort, member: string, args: readonly unknown[]) {
  const endpoint = endpointOf(port, member);
  const put = (key: string, val: string | null) => endpoint.raft.transact([{ op: 'SET', key, val }], {});
  const lab = { ...endpoint, raft: { get: endpoint.raft.get, put } };
  const [load] = args[1] as [Load];
  // Thousands of operations are slow with fake timers.
  const result = await runLoad(lab, { ...load, count: Math.min(load.count, 100) });
  return { outcome: 'ok', value: JSON.stringify(result) };
}

/** What a broken cluster does instead; undefined: what a good one does. */
export type Bug = (
  member: string,
  method: string,
  args: readonly unknown[],
  store: Map<string, string>,
) => unknown;

/** One map behind three names, with sessions; its bug, if it has one, shows in what the clients are told. */
export class FakeCluster implements ClusterPort {
  readonly store = new Map<string, string>();
  readonly calls: string[] = [];
  readonly rules = new Set<string>();
  readonly #responses = new Map<string, unknown>();
  #sessions = 0;

  constructor(
    private readonly bug: Bug = () => undefined,
    private readonly haveRulesEffect = true,
  ) {}

  status(): Promise<Status> {
    const members = MEMBERS.map((name) => ({ id: name, name, kind: 'voter' as const, reachable: true }));
    const registers = { epoch: 1, replicas: MEMBERS, ready: MEMBERS };
    return Promise.resolve({ members, leader: 'A', registers } as unknown as Status);
  }

  async call(member: string, method: string, args: readonly unknown[]): Promise<unknown> {
    await Promise.resolve();
    this.calls.push(`${member} ${method}`);
    const broken = this.bug(member, method, args, this.store);
    if (broken !== undefined) return broken;
    const [first, second] = args;
    if (method.endsWith('.get')) return { outcome: 'ok', value: this.store.get(String(first)) ?? null };
    if (method === 'raft.openSession') return { outcome: 'ok', session: ++this.#sessions };
    // The library's calls have tests of their own, on simulated tabs.
    if (method === 'tests.agent') return failed;
    if (method === 'ping') return { ok: true, rttMs: 0 };
    if (method === 'abd.put')
      return this.#apply([{ op: 'SET', key: String(first), val: second as string | null }]);
    const { session } = second as { session?: unknown };
    if (session === undefined) return this.#apply(first as LabInstruction[]);
    const place = JSON.stringify(session);
    if (!this.#responses.has(place)) this.#responses.set(place, this.#apply(first as LabInstruction[]));
    return this.#responses.get(place);
  }

  #apply(instructions: readonly LabInstruction[]): unknown {
    const isHeld = ({ op, key, val }: LabInstruction): boolean =>
      op === 'SET' || (this.store.get(key) ?? null) === val;
    if (!instructions.every(isHeld)) return { outcome: 'failed', code: 'assertion', reason: 'another value' };
    for (const { op, key, val } of instructions) {
      if (op === 'ASSERT') continue;
      if (val === null) this.store.delete(key);
      else this.store.set(key, val);
    }
    return { outcome: 'ok', index: 1, term: 1 };
  }

  setRules(rules: readonly { id: string }[]): Promise<void> {
    for (const { id } of rules) this.rules.add(id);
    return Promise.resolve();
  }

  clearRules(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.rules.delete(id);
    return Promise.resolve();
  }

  links(): Promise<LinkCounters[]> {
    const dropped = this.haveRulesEffect && this.rules.size > 0 ? 1 : 0;
    const others = { sent: 1, delivered: 0, delayed: 0, held: 0, duplicated: 0, reordered: 0, lost: 0 };
    return Promise.resolve([{ from: 'A', to: 'B', dropped, ...others }]);
  }

  act(): Promise<void> {
    return Promise.resolve();
  }
}

/** C answers reads with what the last write overwrote. */
export function staleReads(): Bug {
  const overwritten = new Map<string, string | null>();
  return (member, method, [first], store) => {
    if (method === 'raft.transact')
      for (const { key } of first as LabInstruction[]) overwritten.set(key, store.get(key) ?? null);
    if (member !== 'C' || method !== 'raft.get') return undefined;
    return { outcome: 'ok', value: overwritten.get(String(first)) ?? null };
  };
}
