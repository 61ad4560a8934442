import { vi } from 'vitest';
import { CLUSTER_VERSION, FIRST_CLUSTER_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { KeyValueMachine } from '../../../../src/core/kv/machine.ts';
import type { HeldLocks, Release } from '../../../../src/node/calls/held-locks.ts';
import type { OnRead } from '../../../../src/node/calls/ordered-reads.ts';
import type { NodeEvent, WatchMessage, WatchScope } from '../../../../src/node/contract/contract.ts';
import type { Fallback } from '../../../../src/node/operations/local-reads.ts';
import { Subscriptions } from '../../../../src/node/operations/subscriptions.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';
import type { LeaseTerm } from '../../../../src/node/session/lease.ts';
import { TransferProgress } from '../../../../src/shared/base/deadline.ts';
import { entryAt } from '../../../support/entry-context.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** A state at revision 2, in which the key `a` has this value. */
export function stateWith(val: string): KeyValueMachine {
  const values = new KeyValueMachine();
  values.upgrade(FIRST_CLUSTER_VERSION, CLUSTER_VERSION, 1);
  values.transact([{ op: 'SET', key: 'a', val }], entryAt(2));
  return values;
}

/** The subscriptions of a node whose page and cluster are the test. */
export class SubscriptionsRig {
  readonly clock = new ManualClock();
  readonly release = vi.fn<Release>();
  readonly replica = {
    values: stateWith('own'),
    progress: new TransferProgress(this.clock),
    lease: { id: 5, date: () => 777, onTerm: vi.fn<(term: LeaseTerm, session: number) => void>() },
    raft: { appliedIndex: 2, membership: { isRemoved: false } },
    driver: {
      stoppedReason: null as string | null,
      wake: vi.fn(),
      supply: vi.fn(),
      request:
        vi.fn<(read: object, timeoutMs: number, done: (result: { outcome: string }) => void) => void>(),
    },
    sideSession: { command: vi.fn() },
    calls: { read: vi.fn<(timeoutMs: number, done: OnRead) => void>() },
    locks: { request: vi.fn<HeldLocks['request']>(() => this.release) },
  };
  isBehind = false;
  fallback: Fallback | null = null;
  /** When the newest link opened. */
  linkedAt = -Infinity;
  readonly events: NodeEvent[] = [];
  readonly subscriptions = new Subscriptions(
    this.replica as unknown as Replica,
    this.clock,
    () => this.isBehind,
    () => 11,
    () => this.fallback,
    (ms) => this.clock.now() - this.linkedAt < ms,
  );

  constructor() {
    this.subscriptions.post = (event) => this.events.push(event);
  }

  /** Starts a watch of the key `a`, whose reader is always ready. */
  watch(options: Partial<WatchScope> = {}, isResumed = false) {
    const messages: WatchMessage[] = [];
    const port = {
      onmessage: null as ((event: { data: string }) => void) | null,
      postMessage: (message: WatchMessage) => {
        messages.push(message);
        this.clock.soon(() => port.onmessage?.({ data: 'more' }));
      },
      close: vi.fn(() => (port.onmessage = null)),
    };
    const scope = { key: 'a', ...options };
    this.subscriptions.handle({ type: 'watch', scope, isResumed, port: port as unknown as MessagePort });
    /** The standing and the values of each new message. */
    const take = (): string[] => {
      this.clock.settle();
      return messages.splice(0).map(({ standing = 'confirmed', ...message }) => {
        const values = (message.type === 'state' ? message.items : message.changes).map(({ value }) => value);
        return [standing, ...values].join(' ');
      });
    };
    return { port, messages, take };
  }

  /** Ends the newest read that a starting watch has made. Without a code, it succeeds. */
  endFirstRead(code?: string): void {
    this.replica.calls.read.mock.lastCall?.[1](
      code === undefined ? null : { outcome: 'failed', code, reason: '' },
    );
  }

  /** Ends the newest read that confirms running watches. */
  endConfirmation(outcome: 'ok' | 'failed'): void {
    this.replica.driver.request.mock.lastCall?.[2]({ outcome });
  }
}
