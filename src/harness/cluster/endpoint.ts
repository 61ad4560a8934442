import type { Failure, ReadResult } from '../../shared/base/results.ts';
import type { ClusterApi } from './api.ts';

type AgentCall = (name: string, args: readonly unknown[], o: { timeoutMs: number }) => Promise<ReadResult>;

/** The part of a member's `window.tabraft` that clients use, wherever its tab is. */
export interface Endpoint {
  readonly raft: Pick<ClusterApi['raft'], 'get' | 'transact' | 'openSession' | 'removeMember'>;
  readonly abd: ClusterApi['abd'];
  readonly custom: ClusterApi['custom'];
  readonly ping: ClusterApi['ping'];
  readonly agent: AgentCall;
}

export type Method =
  | 'raft.get'
  | 'raft.transact'
  | 'raft.openSession'
  | 'raft.removeMember'
  | 'abd.get'
  | 'abd.put'
  | `custom.${keyof ClusterApi['custom']}`
  | 'ping'
  | 'trace.page'
  | 'tests.agent';

/** The member's endpoint. Expected failures are returned, not thrown. */
export function endpointOf(
  port: { call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> },
  member: string,
): Endpoint {
  const method =
    <F extends (...args: never[]) => Promise<unknown>>(name: Method) =>
    async (...args: Parameters<F>): Promise<Awaited<ReturnType<F>>> =>
      (await port.call(member, name, args)) as Awaited<ReturnType<F>>;
  return {
    raft: {
      get: method<ClusterApi['raft']['get']>('raft.get'),
      transact: method<ClusterApi['raft']['transact']>('raft.transact'),
      openSession: method<ClusterApi['raft']['openSession']>('raft.openSession'),
      removeMember: method<ClusterApi['raft']['removeMember']>('raft.removeMember'),
    },
    abd: {
      get: method<ClusterApi['abd']['get']>('abd.get'),
      put: method<ClusterApi['abd']['put']>('abd.put'),
    },
    custom: {
      get: method<ClusterApi['custom']['get']>('custom.get'),
      put: method<ClusterApi['custom']['put']>('custom.put'),
      cas: method<ClusterApi['custom']['cas']>('custom.cas'),
      status: method<ClusterApi['custom']['status']>('custom.status'),
      stallDisk: method<ClusterApi['custom']['stallDisk']>('custom.stallDisk'),
    },
    ping: method<ClusterApi['ping']>('ping'),
    agent: method<AgentCall>('tests.agent'),
  };
}

/** The timeout in the options of a call, or `otherwise`. */
export function timeoutOf(args: readonly unknown[], otherwise: number): number {
  for (const argument of args) {
    const { timeoutMs } = (argument ?? {}) as { timeoutMs?: unknown };
    if (typeof timeoutMs === 'number') return timeoutMs;
  }
  return otherwise;
}

/** Creates the result for a call that never reached a node. */
export function unreached(reason: string): Failure & { ok: false } {
  return { ok: false, outcome: 'failed', code: 'unreachable', reason };
}

/** Creates the result for a call that may have reached the node, so that its outcome is unknown. */
export function unanswered(reason: string): Failure & { ok: false } {
  return { ok: false, outcome: 'unknown', code: 'timed-out', reason };
}
