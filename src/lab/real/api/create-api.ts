import { whyNotStartAnew, type SharedData } from '../../../tab/index.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import type { ClusterPort } from '../../../harness/cluster/cluster-port.ts';
import type { Agent } from '../../../harness/engine/library/agent.ts';
import type { Tests } from '../../consistency/page-tests.ts';
import type { LinkCounters, Status, Tabraft, NodeAction } from '../../model/api.ts';
import { NO_NODE, NO_TRACE, type LabHandle } from '../tabs/lab-handle.ts';
import type { RemoteCallOutcome } from '../tabs/remote-nodes.ts';
import { watchedCluster } from './check/cluster.ts';
import { CallRecorder, type RecorderDeps } from './check/recorder.ts';
import { createClusterPort } from './cluster-port.ts';
import { createOperations } from './operations.ts';
import type { TraceDeps } from './trace-reader.ts';
import { strangerAmong } from '../../../instruments/proxy/rules.ts';
import { promotedTogether } from '../../../core/raft/promotion.ts';
import type { PageView } from '../../model/view.ts';

/** The part of `window.tabraft` that exports what the nodes did. */
export function createTrace(deps: TraceDeps): Tabraft['trace'] {
  return {
    async page(after) {
      if (!Number.isSafeInteger(after) || after < 0)
        throw new TypeError('after: expected 0, or the `next` of a page');
      const found = deps.isEnabled ? await deps.page(after, []) : null;
      if (found === null || !('lines' in found)) throw new Error(NO_TRACE);
      return found;
    },
    export: async (...asked) => (await import('./trace-export.ts')).exportTraces(deps, ...asked),
    async recording() {
      const recording = await deps.node().recording();
      if (recording === null)
        throw new Error('This node does not record its inputs: trace.inputBytes in config.json is 0.');
      return recording;
    },
  };
}

export function traceDepsOf(deps: ApiDeps): TraceDeps {
  const member = (): LabHandle | null => deps.member();
  return {
    node: () => running(member()).node,
    isEnabled: deps.config.trace.enabled,
    page: (after, request) => present(member()).tracePage(after, request),
    self: () => {
      const own = member()?.isTakenOver === false ? member()?.status : null;
      return own ? { id: own.memberId, name: own.name ?? 'This tab' } : null;
    },
    lastBefore: (memberId, time) => member()?.live.lastBefore(memberId, time) ?? null,
    firstAfter: (memberId, time) => member()?.live.firstAfter(memberId, time) ?? null,
    members: () => member()?.members ?? [],
    call: async (...call) => member()?.call(...call) ?? NOTHING_SENT,
    onWarning: (text) => deps.onWarning(text),
  };
}

export interface NodeActionDeps {
  /** This tab's member, or null if none has been started yet. */
  readonly member: () => LabHandle | null;
  readonly restart: (wipe: boolean) => Promise<void>;
}

/** The node controls of `window.tabraft`. Actions on another node are forwarded to its page. */
function createNodeActions(deps: NodeActionDeps): Tabraft['node'] {
  const act = (action: NodeAction, name: string | undefined): Promise<void> => actOn(deps, action, name);
  return {
    pause: (name) => act('pause', name),
    resume: (name) => act('resume', name),
    restart: (name) => act('restart', name),
    crash: (name) => act('crash', name),
    campaign: (name) => act('campaign', name),
    wipe: (name) => act('wipe', name),
  };
}

/** Returns the member. Throws if there is none, or if its node has stopped. */
export function running(member: LabHandle | null): LabHandle {
  if (member?.stoppedReason !== null) throw new Error(NO_NODE);
  return member;
}

async function actOn(deps: NodeActionDeps, action: NodeAction, name: string | undefined): Promise<void> {
  const member = deps.member();
  if (name === undefined || name === member?.ownName) {
    await actHere(deps, action);
    return;
  }
  const members = member?.members ?? [];
  const stranger = strangerAmong(
    [name],
    members.map((each) => each.name),
  );
  if (stranger !== null) throw new TypeError(stranger);
  for (const each of members) if (each.name === name) await member?.act(each, action);
}

async function actHere({ member, restart }: NodeActionDeps, action: NodeAction): Promise<void> {
  switch (action) {
    case 'pause':
      await running(member()).node.pause();
      return;
    case 'resume':
      await running(member()).node.resume();
      return;
    case 'crash': {
      const crashing = running(member());
      // Fetch the node's message counts before the crash, because a hidden page may not have the latest ones.
      await crashing.refresh();
      crashing.crash();
      return;
    }
    case 'restart':
      return restart(false);
    case 'wipe':
      return restart(true);
    case 'campaign': {
      const result = await running(member()).node.campaign();
      if (result.outcome !== 'ok') throw new Error(result.reason);
    }
  }
}

const DEFAULT_READY_TIMEOUT_MS = 30_000;
/** How long after the start `ready` waits for links that are still connecting. */
const LINK_GRACE_MS = 3000;
const CHECK_PERIOD_MS = 50;

export interface ReadyDeps {
  /** Returns an up-to-date view. The rendered view may still be from before the node restarted. */
  view(): PageView;
  status(): Promise<Status>;
  /** When this tab's member was started (`performance.now`). */
  startedAt(): number;
  isCreating(): boolean;
  /** Calls `listener` after each change. Returns an unsubscribe function. */
  onChange(listener: () => void): () => void;
}

/**
 * Resolves once the tab has joined, knows a leader and has no links that are still connecting. A learner that is about
 * to be promoted also waits for its promotion.
 */
export async function untilReady(deps: ReadyDeps, timeoutMs: number): Promise<Status> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    await untilViewIsReady(deps, deadline, timeoutMs);
    // The view may be seconds old on a busy page, so fetch the status, which also refreshes the view, and check again.
    const status = await deps.status();
    if (isReady(deps)) return status;
  }
}

function untilViewIsReady(deps: ReadyDeps, deadline: number, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const check = (): void => {
      if (isReady(deps)) {
        finish();
        resolve();
      } else if (performance.now() >= deadline) {
        finish();
        const view = deps.view();
        const why = view.phaseDetail ?? `this node is ${view.phase}`;
        reject(new Error(`Not ready within ${timeoutMs} ms: ${why}.`));
      }
    };
    const timer = setInterval(check, CHECK_PERIOD_MS);
    const unsubscribe = deps.onChange(check);
    const finish = (): void => {
      clearInterval(timer);
      unsubscribe();
    };
    check();
  });
}

/** Whether the reachable learners are about to be promoted. */
function willVote(members: Status['members'], targetVoters: number): boolean {
  const voters = members.filter(({ kind }) => kind === 'voter').length;
  const learners = members.filter(({ kind, reachable }) => kind === 'learner' && reachable).length;
  const wanted = promotedTogether(voters, targetVoters);
  return wanted > 0 && learners >= wanted;
}

function isReady(deps: ReadyDeps): boolean {
  const { phase, status, targetVoters } = deps.view();
  if (deps.isCreating() || (phase !== 'ready' && phase !== 'alone')) return false;
  if (status.role === 'learner' && willVote(status.members, targetVoters)) return false;
  const isSettling = status.peers.some((peer) => peer.state === 'connecting');
  return !isSettling || performance.now() - deps.startedAt() > LINK_GRACE_MS;
}

export interface ApiDeps extends RecorderDeps, Pick<ReadyDeps, 'view' | 'startedAt' | 'isCreating'> {
  readonly config: PageConfig;
  status(): Status;
  link(): string;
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
    link: () => deps.link(),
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
    trace: createTrace(traceDepsOf(deps)),
    tests: {
      list: () => deps.tests().api.list(),
      run: (name, options) => deps.tests().api.run(name, options),
      cancel: () => deps.tests().api.cancel(),
      history: () => deps.tests().api.history(),
      agent: agentOnDemand(() => api),
    },
  };
  return api;
}

/**
 * Loads the test agent on first use, because few pages need it. If loading fails, for example because the page is
 * reloading, the call fails as `unreachable`.
 */
function agentOnDemand(api: () => Tabraft): Agent {
  let agent: Agent | undefined;
  return async (...call) => {
    const loaded = await import('../../../harness/engine/library/agent.ts').catch(messageOf);
    if (typeof loaded === 'string') return { outcome: 'failed', code: 'unreachable', reason: loaded };
    agent ??= loaded.createAgent(api().cluster, api());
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
