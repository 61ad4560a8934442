import type { Algorithm, FaultRule, LinkCounters, Status, Tabraft } from '../../model/api.ts';
import type { ClusterPort, MemberAction } from '../../../harness/cluster/cluster-port.ts';
import { timeoutOf, unanswered, unreached, type Method } from '../../../harness/cluster/endpoint.ts';
import { CALL_METHODS, type CallResponse, type CallMethod } from '../tabs/messages.ts';
import { strangerAmong } from '../../../instruments/proxy/rules.ts';
import type { RemoteCallOutcome, RemoteMember } from '../tabs/remote-nodes.ts';

/** Extra time beyond a call's timeout, so that the other tab's own timeout result can still arrive. */
const GRACE_MS = 3000;
const OTHERWISE_MS = 10_000;

export interface PageClusterDeps {
  readonly api: Pick<Tabraft, Algorithm | 'ping' | 'node' | 'trace' | 'tests'>;
  status(): Promise<Status>;
  members(): readonly RemoteMember[];
  /** The name of this tab's member. */
  ownName(): string | null;
  call(
    member: RemoteMember,
    method: CallMethod,
    args: readonly unknown[],
    timeoutMs: number,
  ): Promise<RemoteCallOutcome>;
  setRules(rules: readonly FaultRule[]): Promise<void>;
  clearRules(ids: readonly string[]): Promise<string[]>;
  links(): Promise<LinkCounters[]>;
}

/** Runs a call on this tab's own `window.tabraft`, and rejects if that rejects. */
export async function invoke(
  api: PageClusterDeps['api'],
  method: CallMethod,
  args: readonly unknown[],
): Promise<CallResponse> {
  if (method === 'ping') return api.ping(String(args[0]));
  const [group, name] = method.split('.') as [Algorithm | 'trace' | 'tests' | 'node', string];
  // The cast is safe, because every method in `CALL_METHODS` exists and validates its own arguments.
  const target = api[group] as unknown as Record<
    string,
    (...all: unknown[]) => Promise<CallResponse | undefined>
  >;
  const called = group === 'node' ? target[name]?.() : target[name]?.(...args);
  return (await called) ?? null;
}

/** The cluster as one of its tabs sees it. Calls to other members go over the control channels. */
export function createClusterPort(deps: PageClusterDeps): ClusterPort {
  return {
    status: () => deps.status(),
    async call(member: string, method: Method, args: readonly unknown[]): Promise<unknown> {
      if (!CALL_METHODS.includes(method)) throw new TypeError(`There is no call ${method}.`);
      if (member === deps.ownName()) return invoke(deps.api, method, args);
      const found = deps.members().find(({ name }) => name === member);
      if (found === undefined) return unreached(`There is no member "${member}".`);
      return valueOf(await deps.call(found, method, args, timeoutOf(args, OTHERWISE_MS) + GRACE_MS));
    },
    setRules: (rules) => deps.setRules(rules),
    async clearRules(ids) {
      await deps.clearRules(ids);
    },
    links: () => deps.links(),
    async act(action: MemberAction, member: string): Promise<void> {
      if (!(action in deps.api.node)) throw new TypeError(`A tab cannot do this: ${action}.`);
      const stranger = strangerAmong(
        [member],
        deps.members().map(({ name }) => name),
      );
      if (stranger !== null) throw new TypeError(stranger);
      await deps.api.node[action as keyof Tabraft['node']](member);
    },
  };
}

function valueOf(outcome: RemoteCallOutcome): unknown {
  switch (outcome.kind) {
    case 'answered':
      return outcome.answer;
    case 'threw':
      throw new Error(outcome.reason);
    case 'unsent':
      return unreached(outcome.reason);
    case 'ended':
    case 'silent':
      return unanswered(outcome.reason);
  }
}
