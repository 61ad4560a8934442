import { whyNotStartAnew } from '../../cluster/supervisor/phase.ts';
import type { PageConfig } from '../../config/schema.ts';
import type { ClusterPort } from '../consistency/cluster.ts';
import type { Tests } from '../consistency/page-tests.ts';
import type { LinkCounters, Status, Tabraft } from '../api.ts';
import { NO_NODE, type LabMember } from '../lab-handle.ts';
import type { CallOutcome } from '../tabs/remote-nodes.ts';
import { createClusterPort } from './cluster-port.ts';
import { createNodeActions, running } from './node-actions.ts';
import { createOperations } from './operations.ts';
import { DEFAULT_READY_TIMEOUT_MS, untilReady, type ReadyPorts } from './ready.ts';
import { createShared } from './shared.ts';
import { createTrace } from './trace.ts';

export interface ApiPorts extends Pick<ReadyPorts, 'view' | 'startedAt' | 'onChange'> {
  readonly config: PageConfig;
  /** Null: no member was started yet. */
  member(): LabMember | null;
  status(): Status;
  clusterId(): string;
  restart(wipe: boolean): Promise<void>;
  startAnew(): Promise<void>;
  /** A test or a lesson runs, in any tab. It may cut tabs off for a while. */
  isTesting(): boolean;
  tests(): Tests;
  onWarning(text: string): void;
}

const NOTHING_SENT: CallOutcome = { kind: 'unsent', reason: NO_NODE };

/** `window.tabraft`, as docs/lab-api.md describes it. */
export function createApi(ports: ApiPorts): Tabraft {
  const { config } = ports;
  const member = (): LabMember | null => ports.member();
  /** A node has started once it has sent its first report. */
  const started = (): LabMember | null => {
    const found = member();
    return found?.stoppedReason === null && found.snapshot !== null ? found : null;
  };
  const status = (): Promise<Status> => freshStatus(ports);
  return {
    ...createOperations({
      config,
      node: () => started()?.node ?? null,
      operations: () => started()?.operations ?? null,
      snapshot: () => member()?.snapshot ?? null,
      rules: () => member()?.rules() ?? [],
      setRules: async (rules) => present(member()).setRules(rules),
      links: () => freshLinks(member()),
      clearRules: async (ids) => present(member()).clearRules(ids),
      between: (name) => member()?.between(name) ?? null,
      call: async (...call) => member()?.call(...call) ?? NOTHING_SENT,
    }),
    ready: (timeoutMs) => untilReady({ ...ports, status }, timeoutMs ?? DEFAULT_READY_TIMEOUT_MS),
    status,
    startAnew: async () => {
      const current = running(member());
      await current.refresh();
      const refusal = ports.isTesting()
        ? 'A test or a lesson runs. It may be why a majority is missing, so end it first.'
        : whyNotStartAnew(current.snapshot);
      if (refusal !== null) throw new Error(refusal);
      await ports.startAnew();
    },
    cluster: createShared({ ...ports, started }),
    node: createNodeActions(ports),
    trace: createTrace({
      node: () => running(member()).node,
      self: () => member()?.snapshot?.memberId ?? '',
      lastBefore: (memberId, time) => member()?.live.lastBefore(memberId, time) ?? 0,
      firstAfter: (memberId, time) => member()?.live.firstAfter(memberId, time) ?? null,
      others: () => {
        const { memberId = '', members = [] } = member()?.snapshot ?? {};
        return members.filter(({ id }) => id !== memberId);
      },
      call: async (...call) => member()?.call(...call) ?? NOTHING_SENT,
      onWarning: (text) => ports.onWarning(text),
    }),
    tests: {
      list: () => ports.tests().api.list(),
      run: (name, options) => ports.tests().api.run(name, options),
      cancel: () => ports.tests().api.cancel(),
      history: () => ports.tests().api.history(),
    },
  };
}

/** The cluster for tests and lessons. They reach every member by its name, from this tab. */
export function createPort(ports: ApiPorts, api: Tabraft): ClusterPort {
  return createClusterPort({
    api,
    status: () => freshStatus(ports),
    members: () => ports.member()?.snapshot?.members ?? [],
    ownName: () => ports.member()?.snapshot?.name ?? null,
    call: async (...call) => ports.member()?.call(...call) ?? NOTHING_SENT,
    setRules: async (rules) => present(ports.member()).setRules(rules),
    clearRules: async (ids) => present(ports.member()).clearRules(ids),
    links: () => freshLinks(ports.member()),
  });
}

/** Throws without a member. Fault rules belong to the page, so they remain while its node is crashed or stopped. */
function present(member: LabMember | null): LabMember {
  if (member === null) throw new Error(NO_NODE);
  return member;
}

/** Returns the status after a new report from the node. */
async function freshStatus(ports: ApiPorts): Promise<Status> {
  await ports.member()?.refresh();
  return ports.status();
}

/** Returns the counts after new reports from all nodes. */
async function freshLinks(member: LabMember | null): Promise<LinkCounters[]> {
  await Promise.all([member?.refresh(), member?.refreshOthers()]);
  return member?.links() ?? [];
}
