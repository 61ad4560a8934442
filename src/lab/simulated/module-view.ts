import { shownValues } from '../../harness/module/host.ts';
import { partsOf } from '../../harness/module/path.ts';
import { isValidCall, WORKLOADS } from '../../harness/workloads/all.ts';
import { describeOperation } from '../../harness/workloads/clients.ts';
import type { Operation } from '../../harness/workloads/workload.ts';
import { dateOf } from '../../sim/common/traces.ts';
import { describeAct, describeEnd } from '../../sim/module/diagram.ts';
import type { ModuleNode } from '../../sim/module/node.ts';
import type { SimFlight } from '../../sim/nodes/network.ts';
import type { ModuleRun } from '../../sim/steered/module-run.ts';
import type { FaultRule, MemberStatus, Status } from '../model/api.ts';
import type { ModuleStory } from '../model/simulation.ts';
import type { ClientCall, LiveNode, Marks, ShownNodeState } from '../model/view.ts';
import type { StatesExcerpt } from '../node/contract.ts';
import { storageExcerpt } from '../node/excerpt.ts';
import { callText, resultText } from '../texts/format.ts';
import { namedIn } from '../texts/narration.ts';
import * as text from '../texts/simulated.ts';
import { RunView, SHOWN_CALLS, type ExcerptQuery, type RunPicture } from './run-view.ts';

const NO_INDEXES = { commitIndex: 0, appliedIndex: 0, snapshotIndex: 0 };
/** These nodes run only the module, so the fields that describe the built-in Raft stay empty. */
const NO_RAFT = {
  votedFor: null,
  timer: null,
  progress: [],
  log: { ...NO_INDEXES, first: 1, last: 0, durableIndex: 0, terms: [] },
};

/** A read-only adapter from a module's simulated world to the lab's view model. */
export class ModuleView extends RunView<ModuleRun> {
  picture(): RunPicture {
    const { live, ...state } = this.present();
    const calls = this.run.world.clients.history.slice(-SHOWN_CALLS).map(callOf);
    const marks = this.#marks();
    return { ...state, live: { ...live, calls, ...(marks && { marks }) } };
  }

  status(name: string): Status {
    return {
      ...NO_INDEXES,
      clusterId: this.clusterId,
      memberId: this.run.taps.idOf(name),
      name,
      role: this.run.world.nodes.get(name)?.instance === null ? 'stopped' : 'follower',
      term: 0,
      leader: null,
      lastIndex: 0,
      members: this.members(),
      peers: [],
      registers: { epoch: 0, replicas: [], ready: [] },
      stoppedReason: null,
      counters: {},
    };
  }

  rules(): FaultRule[] {
    return this.run.taps.rules;
  }

  excerpt(name: string, ...query: ExcerptQuery): Promise<StatesExcerpt> {
    const node = this.run.world.nodes.get(name);
    return Promise.resolve(storageExcerpt(node?.instance?.values ?? node?.durable ?? new Map(), ...query));
  }

  story(): ModuleStory {
    const { setup, steps, subject, world, violation } = this.run;
    const { endMs = 0, violationMs = 0 } = setup.plan ?? {};
    const { isAvailable } = WORKLOADS[subject.traits.workload];
    // `violationMs` is rounded down, and a final call can fail within its first millisecond.
    const hasEnd = setup.plan !== null && violationMs >= endMs;
    const end = hasEnd ? [{ ms: endMs, text: describeEnd(isAvailable, setup) }] : [];
    return {
      steps: [...steps.map(({ atMs, act }) => ({ ms: atMs, text: describeAct(act, world.members) })), ...end],
      evidence: violation?.operations?.map(describeOperation) ?? [],
    };
  }

  protected members(): MemberStatus[] {
    return this.#nodes.map(({ name, instance }) => ({
      id: this.run.taps.idOf(name),
      kind: 'voter',
      name,
      reachable: instance !== null,
    }));
  }

  protected state(): RunPicture {
    return {
      status: { members: this.members(), leader: null },
      rules: this.rules(),
      nodes: this.#nodes.map((node) => ({ name: node.name, state: stateOf(node) })),
      live: { nodes: this.#nodes.map((node) => this.#liveNode(node)), events: [], skipped: 0, verdicts: [] },
    };
  }

  protected states(): string {
    return JSON.stringify([this.#nodes.map(stateOf), this.rules()]);
  }

  protected flying(): Iterable<SimFlight> {
    return this.run.taps.flights.values();
  }

  get #nodes(): ModuleNode[] {
    return [...this.run.world.nodes.values()];
  }

  #liveNode({ name, instance, durable, errors }: ModuleNode): LiveNode {
    const { run } = this;
    const { workload, methods } = run.subject.traits;
    const memberId = run.taps.idOf(name);
    const custom = {
      ...shownValues(instance?.values ?? durable),
      file: partsOf(run.subject.module.path).file,
      state: (instance && run.taps.of.get(name)?.trace.state) ?? {},
      instance: run.hash,
      workload,
      methods,
      hasCas: methods.includes('cas'),
      types: [...(instance?.handlers.keys() ?? [])],
      emptiedBy: null,
      error: errors.newest,
    };
    const role = instance === null ? 'stopped' : 'follower';
    const detail = { ...NO_RAFT, custom };
    return { memberId, role, term: 0, leader: null, detail, at: run.now(), seq: run.seqOf(memberId) };
  }

  #marks(): Marks | null {
    const { violation, world } = this.run;
    if (violation === null) return null;
    const { property, text: detail, operations, isUndecided } = violation;
    return {
      invariant: property,
      detail,
      sentence: isUndecided === true ? detail : text.violates(property, detail),
      members: operations?.map(({ member }) => member) ?? namedIn(detail, world.members).members,
      index: null,
      term: null,
      at: this.run.now(),
    };
  }
}

function stateOf({ instance }: ModuleNode): ShownNodeState {
  if (instance === null) return 'stopped';
  return instance.awake.isHeld ? 'paused' : 'running';
}

function callOf({ member, f, args, outcome, result, callMs, returnMs }: Operation): ClientCall {
  const [key, value] = args as [string, string | null];
  const isOk = outcome === 'ok';
  const isValid = isValidCall('register', { f, args });
  const asked: Pick<ClientCall, 'kind' | 'key' | 'value'> =
    isValid && f === 'put'
      ? { kind: 'write', key, value }
      : isValid && f === 'get'
        ? { kind: 'read', key, value: isOk ? (result as string | null) : null }
        : { kind: 'invoke', key: callText({ f, args }), value: isOk ? resultText(result) : null };
  return {
    ...asked,
    at: member,
    algorithm: 'custom',
    askedAt: dateOf({ now: () => callMs }),
    answer: returnMs === null ? null : { outcome, at: dateOf({ now: () => returnMs }) },
  };
}
