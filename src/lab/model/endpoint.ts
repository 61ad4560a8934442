import type { Failure, Tabraft } from './api.ts';

export type { Algorithm } from './api.ts';

/** The part of a member's `window.tabraft` that clients use, wherever its tab is. */
export interface Endpoint {
  readonly raft: Pick<Tabraft['raft'], 'get' | 'transact' | 'openSession' | 'removeMember'>;
  readonly abd: Tabraft['abd'];
  readonly custom: Tabraft['custom'];
  readonly ping: Tabraft['ping'];
  readonly agent: Tabraft['tests']['agent'];
}

export type Method =
  | 'raft.get'
  | 'raft.transact'
  | 'raft.openSession'
  | 'raft.removeMember'
  | 'abd.get'
  | 'abd.put'
  | `custom.${keyof Tabraft['custom']}`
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
      get: method<Tabraft['raft']['get']>('raft.get'),
      transact: method<Tabraft['raft']['transact']>('raft.transact'),
      openSession: method<Tabraft['raft']['openSession']>('raft.openSession'),
      removeMember: method<Tabraft['raft']['removeMember']>('raft.removeMember'),
    },
    abd: {
      get: method<Tabraft['abd']['get']>('abd.get'),
      put: method<Tabraft['abd']['put']>('abd.put'),
    },
    custom: {
      get: method<Tabraft['custom']['get']>('custom.get'),
      put: method<Tabraft['custom']['put']>('custom.put'),
      cas: method<Tabraft['custom']['cas']>('custom.cas'),
      status: method<Tabraft['custom']['status']>('custom.status'),
      stallDisk: method<Tabraft['custom']['stallDisk']>('custom.stallDisk'),
    },
    ping: method<Tabraft['ping']>('ping'),
    agent: method<Tabraft['tests']['agent']>('tests.agent'),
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
