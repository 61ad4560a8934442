import { deadlineOf, leftMsOf, type Timeout } from '../../shared/base/deadline.ts';
import type { RegisterResult } from '../../core/abd/interface.ts';
import { assert } from '../../core/common/assert.ts';
import type { TableView } from '../../core/kv/item-table.ts';
import type { KeyRange } from '../../core/kv/range.ts';
import type { Consistency, Failure, WriteResult } from '../../shared/base/results.ts';
import type {
  CallOf,
  ItemsResult,
  OperationHandlers,
  Respond,
  OperationResultOf,
  LocksResult,
} from '../contract/contract.ts';
import { itemView, type ItemView } from '../contract/item-view.ts';
import type { Fallback, LocalReads } from './local-reads.ts';
import { PageWrite, type Follow } from './page-write.ts';
import type { Replica } from '../replica/replica.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';

/** Runs a call in the lab's module. It never rejects. */
export type Invoke = (call: CallOf<'invoke'>, timeoutMs: number) => Promise<OperationResultOf<'invoke'>>;

export interface NodeOperationDeps extends Replica {
  readonly clock: Clock;
  /** Traces each operation from its start to its response. Null: this node keeps no trace. */
  readonly follow: Follow | null;
  readonly invoke?: Invoke | undefined;
  /** While this replica is behind, local reads use the fallback, or else go through the leader. */
  readonly localReads?: Pick<LocalReads, 'isBehind' | 'fallback'>;
}

/** A snapshot of all keys at one revision. Later writes to the state machine do not affect it. */
export interface Capture {
  readonly revision: number;
  readonly view: TableView;
}

const LEFT = { outcome: 'ok', value: null } as const;
const RETIRED = {
  outcome: 'failed',
  code: 'not-running',
  reason: 'A new member replaces this one.',
} as const;
const NO_REGISTERS: Failure = { outcome: 'failed', code: 'invalid', reason: 'This node has no registers.' };
const NO_MODULE: Failure = { outcome: 'failed', code: 'invalid', reason: 'This node runs no module.' };

type Done<R> = (result: R) => void;

/**
 * Runs the operations of clients. It uses callbacks, because a promise for each of thousands of operations is too
 * slow.
 */
export class NodeOperations implements OperationHandlers {
  readonly #captures = new Map<string, Capture>();
  #captureCount = 0;

  constructor(private readonly deps: NodeOperationDeps) {}

  transact(respond: Respond<WriteResult>, id: number, call: CallOf<'transact'>, timeout: Timeout): void {
    const { calls, clock } = this.deps;
    calls.submit(new PageWrite(this.deps, respond, id, call, deadlineOf(timeout, clock.now())));
  }

  items(done: Done<ItemsResult>, { of, consistency, isUnordered }: CallOf<'items'>, timeout: Timeout): void {
    if (this.#isLocal(consistency)) {
      done(this.#items(of, this.deps.localReads?.fallback));
      return;
    }
    const responseOf = (failure: Failure | null): ItemsResult => failure ?? this.#items(of);
    const about = 'limit' in of ? of.from : (of[0] ?? null);
    const onRead = this.#traced('read', about, responseOf, done);
    if (isUnordered) this.deps.calls.readUnordered(timeout, onRead);
    else this.deps.calls.read(timeout, onRead);
  }

  /**
   * Captures the state for a backup, in order with the tab's other calls. The backup is written separately from the
   * capture, because that can take longer than any call timeout.
   */
  capture(
    done: Done<OperationResultOf<'capture'>>,
    { consistency }: CallOf<'capture'>,
    timeout: Timeout,
  ): void {
    if (this.#isLocal(consistency)) done(this.#capture(this.deps.localReads?.fallback));
    else this.deps.calls.read(timeout, (failure) => done(failure ?? this.#capture()));
  }

  takeCapture(name: string): Capture {
    const capture = this.#captures.get(name);
    assert(capture !== undefined, 'the page takes each capture once');
    this.#captures.delete(name);
    return capture;
  }

  locks(done: Done<LocksResult>, _: CallOf<'locks'>, timeout: Timeout): void {
    const { calls, values } = this.deps;
    calls.read(timeout, (failure) => done(failure ?? { outcome: 'ok', queues: [...values.locks.queues()] }));
  }

  leave(done: Done<OperationResultOf<'leave'>>, _: CallOf<'leave'>, timeout: Timeout): void {
    const { calls, lease, session, raft, clock } = this.deps;
    const start = (left: Timeout): boolean => {
      if (lease.id === null) done(LEFT);
      else
        session.command(encodeTransaction([{ op: 'DISOWN', key: '', owner: lease.id }]), left, () => {
          // A leader announces the commit on its next tick, so wait for that before letting the tab close.
          clock.after(raft.role === 'leader' ? 2 * raft.options.tickMs : 0, () => done(LEFT));
        });
      return true;
    };
    calls.queue.add({ timeout, start, fail: done });
  }

  retire(done: Done<OperationResultOf<'retire'>>): void {
    const { driver, calls, clock } = this.deps;
    driver.stop(RETIRED.reason, driver.unsentRequests());
    calls.queue.expire(RETIRED);
    // Defer the response, so that writes called earlier in this task fail first. The session defers sending them.
    clock.soon(() => done(LEFT));
  }

  /** An ABD read: it needs a quorum of the replica set, but no leader. */
  readRegister(
    done: Done<OperationResultOf<'readRegister'>>,
    { key }: CallOf<'readRegister'>,
    timeout: Timeout,
  ): void {
    const onResult = this.#traced('register read', key, registerReadOf, done);
    if (this.deps.registers === null) done(NO_REGISTERS);
    else
      this.deps.registers.request({ kind: 'read', key }, leftMsOf(timeout, this.deps.clock.now()), onResult);
  }

  /** In the result, `index` is the counter of the write's tag and `term` is the epoch of its replica set. */
  writeRegister(done: Done<WriteResult>, { key, value }: CallOf<'writeRegister'>, timeout: Timeout): void {
    const onResult = this.#traced('register write', key, registerWriteOf, done);
    if (this.deps.registers === null) done(NO_REGISTERS);
    else
      this.deps.registers.request(
        { kind: 'write', key, value },
        leftMsOf(timeout, this.deps.clock.now()),
        onResult,
      );
  }

  invoke(done: Done<OperationResultOf<'invoke'>>, call: CallOf<'invoke'>, timeout: Timeout): void {
    const { invoke, clock } = this.deps;
    if (invoke === undefined) done(NO_MODULE);
    else void invoke(call, leftMsOf(timeout, clock.now())).then(done);
  }

  #isLocal(consistency: Consistency): boolean {
    const { localReads } = this.deps;
    return consistency === 'local' && (localReads?.isBehind !== true || localReads.fallback !== null);
  }

  #capture(fallback: Fallback | null = null): OperationResultOf<'capture'> {
    const { values } = fallback ?? this.deps;
    this.#captureCount += 1;
    const name = String(this.#captureCount);
    this.#captures.set(name, { revision: values.revision, view: values.view() });
    return { outcome: 'ok', value: name };
  }

  #items(of: readonly string[] | KeyRange, fallback: Fallback | null = null): ItemsResult {
    const { raft, lease } = this.deps;
    const { values } = fallback ?? this.deps;
    const items: ItemView[] = [];
    if ('limit' in of) {
      for (const [key, item] of values.range(of)) items.push(itemView(key, item, values.hasRevisions));
    } else {
      for (const key of of) {
        const item = values.item(key);
        if (item === null) continue;
        const view = itemView(key, item, values.hasRevisions);
        items.push(item.owner === 0 ? view : { ...view, owner: item.owner, isOwn: item.owner === lease.id });
      }
    }
    if (fallback !== null) return { outcome: 'ok', commitIndex: fallback.index, lastIndex: 0, items };
    return { outcome: 'ok', commitIndex: raft.commitIndex, lastIndex: raft.log.lastIndex, items };
  }

  /**
   * Returns a callback that converts an operation's result with `responseOf`, and passes it to `done`. If this node
   * keeps a trace, the operation is also recorded there.
   */
  #traced<T, R extends { readonly outcome: string }>(
    f: string,
    about: string | null | Uint8Array,
    responseOf: (result: T) => R,
    done: Done<R>,
  ): Done<T> {
    const { follow } = this.deps;
    // Allocate only one closure per operation, because thousands of operations may be pending.
    return follow?.(f, about, responseOf, done) ?? ((result) => done(responseOf(result)));
  }
}

function registerReadOf(result: RegisterResult): OperationResultOf<'readRegister'> {
  return result.outcome === 'ok' ? { outcome: 'ok', value: result.value } : result;
}

function registerWriteOf(result: RegisterResult): WriteResult {
  if (result.outcome !== 'ok') return result;
  return { outcome: 'ok', index: result.tag?.counter ?? 0, term: result.epoch };
}
