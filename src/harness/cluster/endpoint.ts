import type { TracePage } from '../../instruments/trace/log/pages.ts';
import type { Failure, ReadResult } from '../../shared/base/results.ts';
import type { ClusterApi } from './api.ts';

/** The methods of a member's `window.tabraft` that clients call, wherever its tab is. */
export const REMOTE_METHODS = [
  'raft.get',
  'raft.transact',
  'raft.openSession',
  'raft.removeMember',
  'abd.get',
  'abd.put',
  'custom.invoke',
  'custom.get',
  'custom.put',
  'custom.cas',
  'custom.status',
  'custom.stallDisk',
  'ping',
  'trace.page',
  'tests.agent',
] as const;

export type Method = (typeof REMOTE_METHODS)[number];

interface Groups extends Omit<ClusterApi, 'ping'> {
  trace: { page(after: number, o: { timeoutMs: number }): Promise<TracePage | Failure> };
  tests: { agent(name: string, args: readonly unknown[], o: { timeoutMs: number }): Promise<ReadResult> };
}

type NameIn<Group extends string, M = Method> = M extends `${Group}.${infer Name}` ? Name : never;

export type Endpoint = Pick<ClusterApi, 'ping'> & {
  readonly [Group in keyof Groups]: Pick<Groups[Group], NameIn<Group> & keyof Groups[Group]>;
};

/** The member's endpoint. Expected failures are returned, not thrown. */
export function endpointOf(
  port: { call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> },
  member: string,
): Endpoint {
  const endpoint: Record<string, object> = {};
  for (const method of REMOTE_METHODS) {
    const call = async (...args: unknown[]): Promise<unknown> => port.call(member, method, args);
    const [group = '', name] = method.split('.');
    endpoint[group] = name === undefined ? call : { ...endpoint[group], [name]: call };
  }
  return endpoint as Endpoint;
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
