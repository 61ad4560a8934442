import type { Remote } from 'comlink';
import type {
  Consistency,
  Failure,
  FaultRule,
  LabInstruction,
  LinkCounters,
  LogEntryView,
  PingResult,
  ReadResult,
  SessionResult,
  SessionUse,
  StatesResult,
  Tabraft,
  WriteResult,
} from '../../model/api.ts';
import { MAX_RULES, parseFaultRule, type PageConfig } from '../../../shared/config/schema.ts';
import { createRandom, nextInteger } from '../../../core/common/random.ts';
import { strangerAmong } from '../../../instruments/proxy/rules.ts';
import type { LabNodeApi, LabStatus } from '../../node/contract.ts';
import {
  NodeGone,
  ENDED,
  SILENT,
  WORKER_GRACE_MS,
  consistencyOf,
  timeoutOf,
  type DataCalls,
} from '../../../tab/index.ts';
import { checkKey, checkValue, checkWrite } from '../../../shared/base/text-checks.ts';
import type { CallMethod } from '../tabs/messages.ts';
import type { RemoteCallOutcome, RemoteMember } from '../tabs/remote-nodes.ts';
import { readAllStates } from './all-states.ts';
import { createCustom, type WithNode } from './custom.ts';
import type { RecordCall } from './check/entries.ts';
import type { LabHandle } from '../tabs/lab-handle.ts';

export interface PingDeps {
  /** Sends a ping from this tab's node. */
  ping(name: string): Promise<PingResult>;
  /** A voter through which this node can reach the named member. Null if they are expected to link directly. */
  between(name: string): RemoteMember | null;
  /** Asks the node of `member` to ping the member called `name`. */
  pingFrom(member: RemoteMember, name: string): Promise<RemoteCallOutcome>;
}

/** In a large cluster, learners link only to voters, so a ping between two learners adds up two hops. */
export async function pingMember(deps: PingDeps, name: string): Promise<PingResult> {
  const voter = deps.between(name);
  if (voter === null) return deps.ping(name);
  const [near, far] = await Promise.all([deps.ping(voter.name), deps.pingFrom(voter, name)]);
  if (!near.ok) return near;
  if (far.kind !== 'answered') return { ok: false, reason: far.reason };
  const response = far.answer as PingResult;
  return response.ok ? { ok: true, rttMs: near.rttMs + response.rttMs } : response;
}

const LONGEST_SNAPSHOT_MS = 600_000;

/** The parts of the page that the operations use. `running` and `snapshot` return null if there is no node. */
export interface OperationDeps {
  readonly config: PageConfig;
  readonly calls: Pick<DataCalls, 'write' | 'call'>;
  readonly record: RecordCall;
  running(): Pick<LabHandle, 'node' | 'within'> | null;
  snapshot(): Pick<LabStatus, 'members'> | null;
  rules(): FaultRule[];
  setRules(rules: readonly FaultRule[]): Promise<void>;
  clearRules(ids?: readonly string[]): Promise<string[]>;
  links(): Promise<LinkCounters[]>;
  /** Waits in the cluster's time, which is virtual in a simulated one. */
  sleep(ms: number): Promise<void>;
  /** A voter through which this node can reach the named member. Null if they are expected to link directly. */
  between(name: string): RemoteMember | null;
  call(
    member: RemoteMember,
    method: CallMethod,
    args: readonly unknown[],
    timeoutMs: number,
  ): Promise<RemoteCallOutcome>;
}

type WriteOptions = { timeoutMs?: number; session?: SessionUse } | undefined;

const typeError = (problem: string): Error => new TypeError(problem);

const NOT_RUNNING: Failure = {
  outcome: 'failed',
  code: 'not-running',
  reason: 'This tab has no running node.',
};

/** The part of `window.tabraft` that works with data. It validates the arguments, and every call gets an answer. */
export function createOperations(
  deps: OperationDeps,
): Pick<Tabraft, 'raft' | 'abd' | 'custom' | 'faults' | 'ping'> {
  const { timing } = deps.config;

  async function withNode<T>(
    timeoutMs: number,
    call: (node: Remote<LabNodeApi>) => Promise<T | Failure>,
  ): Promise<T | Failure> {
    const handle = deps.running();
    if (handle === null) return NOT_RUNNING;
    // Wrap the response to distinguish a null response from a timeout.
    const answering = call(handle.node)
      .catch(endedIfGone)
      .then((answer) => ({ answer }));
    const { answer } = (await handle.within(timeoutMs + WORKER_GRACE_MS, answering)) ?? { answer: SILENT };
    return answer;
  }

  async function ping(name: string): Promise<PingResult> {
    const result = await withNode<PingResult>(timing.requestTimeoutMs, (node) =>
      node.ping(name, timing.requestTimeoutMs),
    );
    return 'ok' in result ? result : { ok: false, reason: result.reason };
  }

  const pingFrom = (member: RemoteMember, name: string): Promise<RemoteCallOutcome> =>
    deps.call(member, 'ping', [name], timing.requestTimeoutMs + WORKER_GRACE_MS);

  return {
    raft: createRaft(deps, withNode),
    abd: createAbd(deps),
    custom: createCustom(deps, withNode),
    faults: createFaults(deps),
    ping: (name) => pingMember({ ping, between: (member) => deps.between(member), pingFrom }, name),
  };
}

/**
 * Implements `tabraft.raft` on top of the library's calls. It takes raw instructions and returns failures as values.
 */
function createRaft(deps: OperationDeps, withNode: WithNode): Tabraft['raft'] {
  const { config, calls, record } = deps;
  const { limits, timing } = config;

  async function transact(instructions: LabInstruction[], options: WriteOptions): Promise<WriteResult> {
    const timeoutMs = timeoutOf(options, config.timing.requestTimeoutMs, typeError);
    const session = checkSession(options?.session);
    const problem = checkInstructions(instructions, limits);
    if (problem !== null) return { outcome: 'failed', code: 'invalid', reason: problem };
    return record({ f: 'write', algorithm: 'raft', instructions, session }, (call) =>
      calls.write(call.instructions, timeoutMs, call.session),
    );
  }

  async function readStates(keys: readonly string[] | null, consistency: Consistency): Promise<StatesResult> {
    const timeoutMs = timing.requestTimeoutMs;
    if (keys === null) return readAllStates((call) => withNode(timeoutMs, call), consistency, timeoutMs);
    const result = await calls.call({ method: 'items', of: keys, consistency }, timeoutMs);
    if (result.outcome !== 'ok') throw new Error(result.reason);
    const { items, commitIndex, lastIndex } = result;
    const values = new Map(items.map(({ key, value }) => [key, value]));
    const states = Object.fromEntries(keys.map((key) => [key, values.get(key) ?? null]));
    return { states, commitIndex, lastIndex };
  }

  async function change(kind: 'promote' | 'remove' | 'transfer', name: string): Promise<WriteResult> {
    return withNode<WriteResult>(timing.requestTimeoutMs, (node) =>
      node.change(kind, name, timing.requestTimeoutMs),
    );
  }

  return {
    async get(key, options) {
      const timeoutMs = timeoutOf(options, config.timing.requestTimeoutMs, typeError);
      const problem = checkKey(key, limits.keyBytes);
      if (problem !== null) return { outcome: 'failed', code: 'invalid', reason: problem };
      const consistency = consistencyOf(options, typeError);
      const isLocal = consistency === 'local';
      return record({ f: 'get', algorithm: 'raft', key, isLocal }, async (): Promise<ReadResult> => {
        const result = await calls.call({ method: 'items', of: [key], consistency }, timeoutMs);
        return result.outcome === 'ok' ? { outcome: 'ok', value: result.items[0]?.value ?? null } : result;
      });
    },
    put: (key, value, options) => transact([{ op: 'SET', key, val: value }], options),
    cas: (key, expected, value, options) =>
      transact(
        [
          { op: 'ASSERT', key, val: expected },
          { op: 'SET', key, val: value },
        ],
        options,
      ),
    transact,
    async openSession(options) {
      const timeoutMs = timeoutOf(options, config.timing.requestTimeoutMs, typeError);
      return withNode<SessionResult>(timeoutMs, (node) => node.openSession(timeoutMs));
    },
    async states(keys, options) {
      const consistency = consistencyOf(options, typeError);
      const problem = keys === undefined ? null : checkKeys(keys, limits.keyBytes);
      if (problem !== null) throw new TypeError(problem);
      const isLocal = consistency === 'local';
      return record({ f: 'states', algorithm: 'raft', keys: keys ?? null, isLocal }, (call) =>
        readStates(call.keys, consistency),
      );
    },
    log: (range) => readLog(deps, range ?? {}),
    removeMember: (name) => change('remove', name),
    promote: (name) => change('promote', name),
    transferLeadership: (name) => change('transfer', name),
    async snapshot() {
      const timeoutMs = timing.requestTimeoutMs;
      const ask = (awaited: number | null): Promise<Failure | number | null> =>
        withNode<number | null>(timeoutMs, (node) => node.takeSnapshot(timeoutMs, awaited));
      const deadline = performance.now() + LONGEST_SNAPSHOT_MS;
      let response = await ask(null);
      while (typeof response === 'number' && performance.now() < deadline) response = await ask(response);
      if (typeof response === 'number') throw new Error('The snapshot is not complete after ten minutes.');
      if (response !== null) throw new Error(response.reason);
    },
  };
}

function createAbd({ config, calls, record }: OperationDeps): Tabraft['abd'] {
  const { limits } = config;
  return {
    async get(key, options) {
      const timeoutMs = timeoutOf(options, config.timing.requestTimeoutMs, typeError);
      const problem = checkKey(key, limits.keyBytes);
      if (problem !== null) return { outcome: 'failed', code: 'invalid', reason: problem };
      return record({ f: 'get', algorithm: 'abd', key }, () =>
        calls.call({ method: 'readRegister', key }, timeoutMs),
      );
    },
    async put(key, value, options) {
      const timeoutMs = timeoutOf(options, config.timing.requestTimeoutMs, typeError);
      const problem = checkKey(key, limits.keyBytes) ?? checkValue(value, limits.valueBytes);
      if (problem !== null) return { outcome: 'failed', code: 'invalid', reason: problem };
      const instructions = [{ op: 'SET', key, val: value }] as const;
      return record({ f: 'write', algorithm: 'abd', instructions, session: null }, () =>
        calls.call({ method: 'writeRegister', key, value }, timeoutMs),
      );
    },
  };
}

async function readLog(
  deps: OperationDeps,
  { from = 1, to = Number.MAX_SAFE_INTEGER }: { from?: number; to?: number },
): Promise<LogEntryView[]> {
  const node = deps.running()?.node ?? null;
  if (node === null) throw new Error(NOT_RUNNING.reason);
  if (!Number.isSafeInteger(from) || !Number.isSafeInteger(to) || from < 1) {
    throw new TypeError('log: expected `from` and `to` to be positive indexes');
  }
  return node.log(from, Math.min(to, from + deps.config.limits.logPageEntries - 1));
}

function createFaults(deps: OperationDeps): Tabraft['faults'] {
  const setAll = async (rules: readonly FaultRule[]): Promise<void> => {
    const kept = deps.rules().filter((rule) => !rules.some(({ id }) => id === rule.id));
    if (kept.length + rules.length > MAX_RULES)
      throw new RangeError(`There are ${MAX_RULES} fault rules already.`);
    await deps.setRules(rules);
  };
  const members = (): string[] => deps.snapshot()?.members.map((member) => member.name) ?? [];
  return {
    async set(rule) {
      const checked = parseFaultRule(rule);
      if (!checked.ok) throw new TypeError(checked.problems.join('; '));
      const { from = [], to = [] } = checked.rule;
      const stranger = strangerAmong([from, to].flat(), members());
      if (stranger !== null) throw new TypeError(stranger);
      await setAll([checked.rule]);
    },
    async clear(ids: unknown) {
      if (ids !== undefined && !(Array.isArray(ids) && ids.every((one) => typeof one === 'string')))
        throw new TypeError('clear: expected a list of ids, or nothing');
      return deps.clearRules(ids);
    },
    list: () => Promise.resolve(deps.rules()),
    links: () => deps.links(),
    async preset(name, ...names) {
      const { presetRules } = await import('../../../instruments/proxy/presets.ts');
      const rules = presetRules(name, { names, members: members() });
      if (typeof rules === 'string') throw new TypeError(rules);
      if (name === 'swizzle') await swizzle(deps, rules);
      else await setAll(rules);
      return rules.map(({ id }) => id);
    },
  };
}

const SWIZZLE_STEP_MS = 500;

/**
 * Blocks the members' traffic one member at a time, using two rules each, then unblocks them in random order. Clearing
 * a member's rules unblocks it early, and clearing all rules ends the swizzle.
 */
async function swizzle(deps: OperationDeps, rules: readonly FaultRule[]): Promise<void> {
  const random = createRandom(deps.config.proxy.seed);
  const clogs = Array.from({ length: rules.length / 2 }, (_, at) => rules.slice(2 * at, 2 * at + 2));
  const isSet = ({ id }: FaultRule): boolean => deps.rules().some((rule) => rule.id === id);
  for (const [done, clog] of clogs.entries()) {
    if (done > 0 && !clogs.slice(0, done).flat().some(isSet)) return;
    await deps.setRules(clog);
    await deps.sleep(SWIZZLE_STEP_MS);
  }
  while (clogs.length > 0) {
    const [clog = []] = clogs.splice(nextInteger(random, 0, clogs.length - 1), 1);
    await deps.clearRules(clog.filter(isSet).map(({ id }) => id));
    await deps.sleep(SWIZZLE_STEP_MS);
  }
}

function endedIfGone(error: unknown): Failure {
  if (error instanceof NodeGone) return ENDED;
  throw error;
}

function checkSession(value: unknown): SessionUse | null {
  if (value === undefined) return null;
  const { id, sequence, lowestPending } = (value ?? {}) as Partial<Record<keyof SessionUse, unknown>>;
  const isPlace = (number: unknown): number is number => Number.isSafeInteger(number) && Number(number) >= 1;
  if (isPlace(id) && isPlace(sequence) && isPlace(lowestPending) && lowestPending <= sequence)
    return { id, sequence, lowestPending };
  throw new TypeError('session: expected { id, sequence, lowestPending }, all positive integers');
}

function checkKeys(keys: unknown, maxBytes: number): string | null {
  if (!Array.isArray(keys)) return 'keys: expected a list of keys';
  return keys.map((key) => checkKey(key, maxBytes)).find((problem) => problem !== null) ?? null;
}

function checkInstructions(given: unknown, limits: PageConfig['limits']): string | null {
  if (!Array.isArray(given) || given.length === 0)
    return 'transaction: expected a list of instructions that is not empty';
  // Add a missing `val` field as undefined, so that validation sees it and rejects it.
  const instructions = Array.from(
    given as (object | null)[],
    (each) => ({ val: undefined, ...each }) as unknown as LabInstruction,
  );
  const at = instructions.findIndex(({ op }) => !['ASSERT', 'SET'].includes(op));
  if (at === -1) return checkWrite(instructions, limits);
  return `${given.length === 1 ? '' : `instruction ${at + 1}: `}op: expected ASSERT or SET`;
}
