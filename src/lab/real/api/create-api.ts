import { whyNotStartAnew, type Shared, type SharedData } from '../../../tab/index.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import type { ClusterPort } from '../../model/cluster-port.ts';
import type { Agent } from '../../consistency/library/agent.ts';
import type { Tests } from '../../consistency/page-tests.ts';
import type { LinkCounters, Status, Tabraft } from '../../model/api.ts';
import { NO_NODE, type LabHandle } from '../tabs/lab-handle.ts';
import type { RemoteCallOutcome } from '../tabs/remote-nodes.ts';
import { watchedCluster } from './check/cluster.ts';
import { CallRecorder, type RecorderDeps } from './check/recorder.ts';
import { createClusterPort } from './cluster-port.ts';
import { createNodeActions, running } from './node-actions.ts';
import { createOperations } from './operations.ts';
import { DEFAULT_READY_TIMEOUT_MS, untilReady, type ReadyDeps } from './ready.ts';
import { createTrace } from './trace.ts';

export interface ApiDeps extends RecorderDeps, Pick<ReadyDeps, 'view' | 'startedAt' | 'isCreating'> {
  readonly config: PageConfig;
  status(): Status;
  readonly data: SharedData<string>;
  restart(wipe: boolean): Promise<void>;
  startAnew(): Promise<void>;
  /** Whether any tab is running a test or lesson, which may isolate tabs temporarily. */
  isTesting(): boolean;
  tests(): Tests;
  onWarning(text: string): void;
}

const NOTHING_SENT: RemoteCallOutcome = { kind: 'unsent', reason: NO_NODE };

/** `window.tabraft`, as docs/lab-api.md describes it. */
export function createApi(deps: ApiDeps): Tabraft {
  const { config } = deps;
  const member = (): LabHandle | null => deps.member();
  const status = (): Promise<Status> => freshStatus(deps);
  const recorder = new CallRecorder(deps);
  const cluster = watchedCluster(deps.data, recorder);
  const api: Tabraft = {
    ...createOperations({
      config,
      record: recorder.record,
      calls: deps.data.calls,
      running: () => (member()?.isRunning === true ? member() : null),
      snapshot: member,
      rules: () => member()?.rules() ?? [],
      setRules: async (rules) => present(member()).setRules(rules),
      sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
      links: () => freshLinks(member()),
      clearRules: async (ids) => present(member()).clearRules(ids),
      between: (name) => member()?.between(name) ?? null,
      call: async (...call) => member()?.call(...call) ?? NOTHING_SENT,
    }),
    ready: (timeoutMs) => untilReady({ ...deps, status }, timeoutMs ?? DEFAULT_READY_TIMEOUT_MS),
    status,
    startAnew: async () => {
      const current = running(member());
      await current.refresh();
      const rejection = deps.isTesting()
        ? 'A running test or lesson may have caused the quorum loss. Stop it first.'
        : whyNotStartAnew(current.status);
      if (rejection !== null) throw new Error(rejection);
      await deps.startAnew();
    },
    cluster,
    check: {
      start: async () => (await import('./check/check.ts')).start(recorder, api),
      finish: async () => (await import('./check/check.ts')).finish(recorder),
    },
    node: createNodeActions(deps),
    trace: createTrace({
      node: () => running(member()).node,
      isEnabled: config.trace.enabled,
      page: (after) => present(member()).tracePage(after),
      self: () => {
        const own = member()?.isTakenOver === false ? member()?.status : null;
        return own ? { id: own.memberId, name: own.name ?? 'This tab' } : null;
      },
      lastBefore: (memberId, time) => member()?.live.lastBefore(memberId, time) ?? null,
      firstAfter: (memberId, time) => member()?.live.firstAfter(memberId, time) ?? null,
      members: () => member()?.members ?? [],
      call: async (...call) => member()?.call(...call) ?? NOTHING_SENT,
      onWarning: (text) => deps.onWarning(text),
    }),
    tests: {
      list: () => deps.tests().api.list(),
      run: (name, options) => deps.tests().api.run(name, options),
      cancel: () => deps.tests().api.cancel(),
      history: () => deps.tests().api.history(),
      agent: agentOnDemand(cluster),
    },
  };
  return api;
}

/**
 * Loads the test agent on first use, because few pages need it. If loading fails, for example because the page is
 * reloading, the call fails as `unreachable`.
 */
function agentOnDemand(data: Shared): Agent {
  let agent: Agent | undefined;
  return async (...call) => {
    const loaded = await import('../../consistency/library/agent.ts').catch(messageOf);
    if (typeof loaded === 'string') return { outcome: 'failed', code: 'unreachable', reason: loaded };
    agent ??= loaded.createAgent(data);
    return agent(...call);
  };
}

/** Creates the interface through which this tab's tests and lessons call any member by name. */
export function createPort(deps: ApiDeps, api: Tabraft): ClusterPort {
  return createClusterPort({
    api,
    status: () => freshStatus(deps),
    members: () => deps.member()?.members ?? [],
    ownName: () => deps.member()?.ownName ?? null,
    call: async (...call) => deps.member()?.call(...call) ?? NOTHING_SENT,
    setRules: async (rules) => present(deps.member()).setRules(rules),
    clearRules: async (ids) => present(deps.member()).clearRules(ids),
    links: () => freshLinks(deps.member()),
  });
}

/** Returns the member, or throws if there is none. Its node need not be running, because the page holds the rules. */
function present(member: LabHandle | null): LabHandle {
  if (member === null) throw new Error(NO_NODE);
  return member;
}

/** Returns the status after a new report from the node. */
async function freshStatus(deps: ApiDeps): Promise<Status> {
  await deps.member()?.refresh();
  return deps.status();
}

/** Returns the counts after new reports from all nodes. */
async function freshLinks(member: LabHandle | null): Promise<LinkCounters[]> {
  await Promise.all([member?.refresh(), member?.refreshOthers()]);
  return member?.links() ?? [];
}
