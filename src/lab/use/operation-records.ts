import type { ReactiveControllerHost } from 'lit';
import { hasLog } from '../../harness/cluster/algorithms.ts';
import {
  algorithmOfOperation,
  type PageOperation,
  type PageOutcome,
  type OperationRecord,
} from '../model/operation.ts';
import type { PageController } from '../model/page-controller.ts';
import { pageTime } from '../model/page-time.ts';
import { timeOf, type ClientCall, type PageView } from '../model/view.ts';
import { runOperation, type Algorithms } from './operation.ts';
import { TabMemory } from '../common/tab-memory.ts';
import { callText, resultText } from '../texts/format.ts';
import * as text from '../texts/shell.ts';
import type { LabInstruction, WriteResult } from '../model/api.ts';
import type { Method } from '../../harness/cluster/endpoint.ts';

/** The node that handles the user's operation. */
interface PageClient {
  /** The node's name, or null if it has none. */
  readonly at: string | null;
  readonly api: Algorithms;
}

/**
 * Uses this tab's node, even if it is paused or isolated, because that failure is instructive. If it has crashed, uses
 * a running member instead. `window.tabraft` always uses the tab's own node.
 */
function clientFor(operation: PageOperation, { view, api, callMember }: PageController): PageClient {
  const isAboutThisTab =
    operation.kind === 'put' && (operation.isEphemeral === true || operation.isCutOff === true);
  const at = view.phase === 'crashed' && !isAboutThisTab ? runningMember(view) : null;
  if (at === null || callMember === undefined) return { at: view.status.name, api };
  // Call this tab's API first, to validate the input. Because the node has crashed, a valid call fails as `not-running`
  // without side effects, and is then forwarded to the running member.
  const orThere = async <R extends PageOutcome>(
    here: Promise<R>,
    method: Method,
    args: readonly unknown[],
  ): Promise<R> => {
    const result = await here;
    const isRefused = result.outcome === 'failed' && result.code === 'not-running';
    return isRefused ? ((await callMember(at, method, args)) as R) : result;
  };
  const transact = (instructions: LabInstruction[]): Promise<WriteResult> =>
    orThere(api.raft.transact(instructions), 'raft.transact', [instructions]);
  const raft: Algorithms['raft'] = {
    ...api.raft,
    transact,
    get: (...args) => orThere(api.raft.get(...args), 'raft.get', args),
    put: (key, val) => transact([{ op: 'SET', key, val }]),
    cas: (key, expected, val) =>
      transact([
        { op: 'ASSERT', key, val: expected },
        { op: 'SET', key, val },
      ]),
  };
  const abd: Algorithms['abd'] = {
    get: (...args) => orThere(api.abd.get(...args), 'abd.get', args),
    put: (...args) => orThere(api.abd.put(...args), 'abd.put', args),
  };
  const custom: Algorithms['custom'] = {
    ...api.custom,
    invoke: (...args) => orThere(api.custom.invoke(...args), 'custom.invoke', args),
    get: (...args) => orThere(api.custom.get(...args), 'custom.get', args),
    put: (...args) => orThere(api.custom.put(...args), 'custom.put', args),
    cas: (...args) => orThere(api.custom.cas(...args), 'custom.cas', args),
  };
  return { at, api: { ...api, raft, abd, custom } };
}

function runningMember({ status, nodes }: PageView): string | null {
  return status.leader ?? nodes.find(({ state }) => state === 'running')?.name ?? null;
}

const MAX_RECORDS = 20;

/** The latest operations of this page's user. They are still there after a reload. */
export class OperationRecords {
  /** The operations, newest first. */
  list: readonly OperationRecord[];
  #nextId: number;
  /** The cluster that received the operations, if known. */
  #cluster: string | null;

  /** `isKept`: whether the records survive a reload. False for a simulated cluster. */
  constructor(
    private readonly host: ReactiveControllerHost,
    isKept: boolean,
  ) {
    const read = () => ({ records: this.list.map(afterReload), cluster: this.#cluster });
    const before = isKept ? new TabMemory(host, 'operations', read).before : {};
    this.list = before.records ?? [];
    this.#cluster = before.cluster ?? null;
    this.#nextId = 1 + Math.max(0, ...this.list.map(({ id }) => id));
  }

  /** Drops the operations of any other cluster. A reload may also lead to another one. */
  enter(cluster: string): void {
    if (this.#cluster !== null && this.#cluster !== cluster) this.list = [];
    this.#cluster = cluster;
  }

  get isRunning(): boolean {
    return this.list.some(({ result }) => result === null);
  }

  async run(operation: PageOperation, controller: PageController): Promise<void> {
    const { view } = controller;
    const { at, api } = clientFor(operation, controller);
    const { leader, term } = view.status;
    const record: OperationRecord = {
      id: this.#nextId,
      operation,
      startedAt: timeOf(view),
      result: null,
      at,
      lead: { leader, term },
    };
    this.#nextId += 1;
    this.#change([record, ...this.list].slice(0, MAX_RECORDS));
    const now = (): number => controller.view.simulated?.date ?? performance.now();
    const start = now();
    const onResult = controller.follow?.({ at, ...askedBy(operation) });
    const outcome = await runOperation(operation, api);
    onResult?.('result' in outcome ? { ...outcome, value: resultText(outcome.result) } : outcome);
    const result = { outcome, durationMs: Math.max(0, now() - start) };
    this.#update(record.id, { result });
  }

  /** Adds an explanation of an operation's `unknown` outcome, based on all nodes' traces. */
  async explain(id: number, controller: PageController): Promise<void> {
    const record = this.list.find((other) => other.id === id);
    if (!record?.result || record.isExplaining === true) return;
    this.#update(id, { isExplaining: true });
    try {
      const { storyOfRecord } = await import('./explain.ts');
      this.#update(id, { story: await storyOfRecord(record, record.result.durationMs, controller) });
    } finally {
      this.#update(id, { isExplaining: false });
    }
  }

  #update(id: number, changes: Partial<OperationRecord>): void {
    this.#change(this.list.map((record) => (record.id === id ? { ...record, ...changes } : record)));
  }

  #change(list: readonly OperationRecord[]): void {
    this.list = list;
    this.host.requestUpdate();
  }
}

/** Saves an operation in flight as `unknown`, because a reload loses its response. */
function afterReload(record: OperationRecord): OperationRecord {
  if (record.result !== null) return { ...record, isExplaining: false };
  const reason = text.reloaded;
  const durationMs = pageTime() - record.startedAt;
  return { ...record, result: { outcome: { outcome: 'unknown', code: 'reloaded', reason }, durationMs } };
}

/** The call as the diagram shows it. A transaction appears as its last write. */
function askedBy(operation: PageOperation): Pick<ClientCall, 'algorithm' | 'kind' | 'key' | 'value'> {
  if (operation.kind === 'transaction') {
    const { key = '', val = null } = operation.instructions.findLast(({ op }) => op === 'SET') ?? {};
    return { algorithm: 'raft', kind: 'write', key, value: val };
  }
  if (operation.kind === 'invoke')
    return { algorithm: 'custom', kind: 'invoke', key: callText(operation), value: null };
  const { key } = operation;
  const algorithm = algorithmOfOperation(operation);
  if (operation.kind !== 'get')
    return { algorithm, kind: 'write', key, value: 'value' in operation ? operation.value : null };
  const isLocal = hasLog(algorithm) && operation.consistency === 'local';
  return { algorithm, kind: isLocal ? 'local-read' : 'read', key, value: null };
}
