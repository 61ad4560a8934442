import { TraceInvariants } from '../../instruments/check/traces/trace-invariants.ts';
import type { MemberId } from '../../core/common/ids.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import { configurationInForce, createRaft, snapshotIndex, type Raft } from '../../core/raft/state.ts';
import { RegisterWatch } from '../../instruments/register-watch.ts';
import { roleOf } from '../../node/contract/role.ts';
import { dateOf } from '../../sim/common/traces.ts';
import type { SimFlight } from '../../sim/nodes/network.ts';
import type { SimNode } from '../../sim/nodes/node.ts';
import { findNode } from '../../sim/steered/actor.ts';
import { SEED_RULE } from '../../sim/steered/script.ts';
import { KEPT_ENTRIES, type SteeredRun } from '../../sim/steered/steered-run.ts';
import { MEMBER_ID, withNames, nameOf } from '../../sim/world/world.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import type { FaultRule, LogEntryView, MemberStatus, Status } from '../model/api.ts';
import { newestEntries } from '../node/brief-entries.ts';
import type { LastWrite, RegisterDetail, StatesExcerpt } from '../node/contract.ts';
import { detailOf, registersOf, votersOf } from '../node/detail.ts';
import { withEffect, describeEntry } from '../node/log-view.ts';
import { copyOf, lastWriteOf, newerWrite } from '../node/last-write.ts';
import { runUpTo } from '../node/script-runs.ts';
import type { ClientCall, LiveNode, Marks, ShownNodeState } from '../model/view.ts';
import { excerptOf } from '../node/excerpt.ts';
import { RunView, SHOWN_CALLS, type ExcerptQuery, type RunPicture } from './run-view.ts';

/** A read-only adapter from a simulated world to the lab's view model. */
export class WorldView extends RunView<SteeredRun> {
  readonly #invariants = new TraceInvariants(true, KEPT_ENTRIES);
  /** Each entry is decoded once before a node applies it, and once afterwards, when its effect is known. */
  readonly #described = {
    pending: new WeakMap<LogEntry, LogEntryView>(),
    applied: new WeakMap<LogEntry, LogEntryView>(),
  };
  #shownEntries: readonly LogEntryView[] = [];

  protected override onEvent(event: TraceEvent): void {
    this.#invariants.feed(event);
  }

  picture(): RunPicture {
    const { live, ...state } = this.present();
    const marks = this.#marks();
    const { history, violation, violatedAt } = this.run;
    // A rewind skips early events. The simulator's own checks vouch for them, but only up to the first violation.
    const hasMissed = this.run.traceFromMs > 0 && violation !== null;
    const unchecked = hasMissed ? state.status.members.map(({ name }) => name) : [];
    const verdicts = this.#invariants
      .verdicts()
      .map((one) => (hasMissed && one.verdict === 'holds' ? { ...one, verdict: 'unknown' as const } : one));
    return {
      ...state,
      live: {
        ...live,
        verdicts,
        unchecked,
        history: history && 'detail' in history ? { ...history, detail: withNames(history.detail) } : history,
        entries: this.#entries(marks),
        calls: this.#calls(),
        ...(marks && { marks }),
        ...(violation &&
          violatedAt && {
            firstViolation: {
              invariant: violation.invariant,
              detail: this.violationDetail(),
              at: dateOf({ now: () => violatedAt[1] }),
            },
          }),
      },
    };
  }

  /** The status as the node with this name would report it. */
  status(name: string): Status {
    const { world } = this.run;
    const node = findNode(world, name);
    const raft = node?.raft;
    const isUp = node?.isUp === true;
    const { number: epoch = 0, replicas = [], ready = [] } = node?.machine.epochs.epoch ?? {};
    const leader = isUp ? (raft?.leader ?? null) : (this.#leader()?.id ?? null);
    return {
      clusterId: this.clusterId,
      memberId: node?.id ?? '',
      name,
      role: node?.isUp === true ? roleOf(node.raft) : 'stopped',
      term: raft?.term ?? 0,
      leader: leader === null ? null : nameOf(leader),
      commitIndex: raft?.commitIndex ?? 0,
      appliedIndex: raft?.appliedIndex ?? 0,
      lastIndex: raft?.log.lastIndex ?? 0,
      snapshotIndex: raft === undefined ? 0 : snapshotIndex(raft),
      members: this.members(),
      peers: [],
      registers: { epoch, replicas: replicas.map(nameOf), ready: ready.map(nameOf) },
      stoppedReason: null,
      counters: {},
    };
  }

  /** The user's rules, plus one for each node that is affected by the seed's partitions. */
  rules(): FaultRule[] {
    const { world, actor } = this.run;
    const ids = world.members().map(({ id }) => id);
    const cuts = ids.flatMap((from): FaultRule[] => {
      const to = ids.filter((other) => other !== from && world.network.isCut(from, other)).map(nameOf);
      return to.length === 0 ? [] : [{ id: SEED_RULE + nameOf(from), kind: 'drop', from: nameOf(from), to }];
    });
    return [...actor.rules, ...cuts];
  }

  protected flying(): Iterable<SimFlight> {
    return this.run.world.network.flights.values();
  }

  excerpt(name: string, ...query: ExcerptQuery): Promise<StatesExcerpt> {
    const node = findNode(this.run.world, name);
    return node === undefined
      ? Promise.resolve({ rows: [], matching: 0, total: 0 })
      : excerptOf(node.values, ...query);
  }

  protected states(): string {
    return String(this.run.world.members().map(stateOf));
  }

  /** The detail of the violation, with the names of the members. */
  violationDetail(): string {
    return withNames(this.run.violation?.detail ?? '');
  }

  protected state(): RunPicture {
    const members = this.members();
    const leader = this.#leader();
    return {
      status: { members, leader: leader === undefined ? null : nameOf(leader.id) },
      rules: this.rules(),
      nodes: members.map(({ name }) => ({ name, state: stateOf(findNode(this.run.world, name)) })),
      live: {
        nodes: this.#liveNodes(),
        events: [],
        skipped: 0,
        verdicts: [],
      },
    };
  }

  #leader(): SimNode | undefined {
    const leaders = this.run.world.members().filter(({ isUp, raft }) => isUp && raft.role === 'leader');
    return leaders.sort((one, other) => other.raft.term - one.raft.term)[0];
  }

  /** Lists the members, including those in the leader's configuration, which may not be committed yet. */
  protected members(): MemberStatus[] {
    const { world } = this.run;
    const leader = this.#leader();
    const newer = leader === undefined ? [] : configurationInForce(leader.raft).configuration.members;
    const all = new Map([...world.configuration().members, ...newer].map(({ id, kind }) => [id, kind]));
    return [...all].map(([id, kind]) => ({
      id,
      kind,
      name: nameOf(id),
      reachable: findNode(world, nameOf(id))?.isUp === true,
    }));
  }

  #liveNodes(): LiveNode[] {
    const all = this.run.world.members().map((node) => ({ node, raft: shownRaft(node) }));
    const lastWrite = all.map(({ node, raft }) => lastWriteOf(raft, node.values)).reduce(newerWrite, null);
    return all.map(({ node, raft }) => this.#liveNode(node, raft, lastWrite));
  }

  #liveNode(node: SimNode, raft: Raft, lastWrite: LastWrite | null): LiveNode {
    const { id, driver, isUp } = node;
    const copy = isUp || holdsAllApplied(raft, node.raft) ? copyOf(node.values, lastWrite) : undefined;
    const detail = {
      ...detailOf(raft, isUp ? driver.deferredTicks : 0, nameOf),
      voters: votersOf(raft, nameOf),
      ...(copy !== undefined && { copy }),
      ...(this.run.world.hasRegisters && { registers: registersAt(node) }),
    };
    const leader = raft.leader === null ? null : nameOf(raft.leader);
    return {
      memberId: id,
      role: isUp ? roleOf(raft) : 'stopped',
      term: raft.term,
      leader,
      detail:
        this.run.violation === null
          ? detail
          : {
              ...detail,
              log: { ...detail.log, entries: this.#describe(node, raft, newestEntries(raft.log)) },
            },
      at: this.run.now(),
      seq: this.run.seqOf(id),
    };
  }

  #entries(marks: Marks | null): readonly LogEntryView[] {
    const marked = marks?.index ?? 0;
    // For a crashed node, also read the log on disk, which may still have entries that were overwritten in memory.
    const entries = this.run.world.members().flatMap((node) =>
      (node.isUp ? [node.raft] : [node.raft, shownRaft(node)]).flatMap((raft) => {
        const { log } = raft;
        return this.#describe(node, raft, [
          ...newestEntries(log),
          ...(marked >= log.firstIndex && marked <= log.lastIndex ? log.range(marked, marked) : []),
        ]);
      }),
    );
    const effectsLast = [...entries, ...entries.filter(({ changedNothing }) => changedNothing)];
    const distinct = new Map(effectsLast.map((entry) => [`${entry.index} ${entry.term}`, entry]));
    const shown = [...distinct.values()];
    const before = this.#shownEntries;
    const isSame = shown.length === before.length && shown.every((entry, place) => entry === before[place]);
    if (!isSame) this.#shownEntries = shown;
    return this.#shownEntries;
  }

  #describe({ values }: SimNode, raft: Raft, entries: readonly LogEntry[]): LogEntryView[] {
    return entries.map((entry) => {
      const cache = this.#described[entry.index <= raft.appliedIndex ? 'applied' : 'pending'];
      const described =
        cache.get(entry) ??
        withEffect({ ...describeEntry(entry), run: runUpTo(raft.log, entry) }, raft, values);
      cache.set(entry, described);
      return described;
    });
  }

  #calls(): ClientCall[] {
    const { run } = this;
    const epoch = run.now() - run.position[1];
    return run.calls.all.slice(-SHOWN_CALLS).map(({ askedMs, answer, ...call }) => ({
      ...call,
      askedAt: epoch + askedMs,
      answer: answer && { outcome: answer.outcome, at: epoch + answer.ms },
    }));
  }

  #marks(): Marks | null {
    const { violation, isAtViolation } = this.run;
    if (violation === null || !isAtViolation) return null;
    const members = [...new Set(violation.detail.match(MEMBER_ID))].map((id) => nameOf(id as MemberId));
    const { invariant, about } = violation;
    return {
      invariant,
      detail: this.violationDetail(),
      members,
      index: null,
      term: null,
      at: this.run.now(),
      ...about,
    };
  }
}

function shownRaft(node: SimNode): Raft {
  return node.isUp ? node.raft : raftAfterCrash(node);
}

/** Whether the stored log contains every applied entry. A node may apply entries before they are durable. */
function holdsAllApplied(stored: Raft, { log, appliedIndex }: Raft): boolean {
  if (appliedIndex <= snapshotIndex(stored)) return true;
  const term = stored.log.termAt(appliedIndex);
  return term !== null && term === log.termAt(appliedIndex);
}

/** Rebuilds a crashed node's state from its disk. Durable entries that were committed still show as committed. */
function raftAfterCrash({ raft: former, disk }: SimNode): Raft {
  const { hardState, snapshot, entries } = disk.image;
  const raft = createRaft(former.options, { hardState, snapshot, entries: [...entries] });
  raft.commitIndex = Math.max(raft.commitIndex, Math.min(former.commitIndex, former.disk.durableIndex));
  return raft;
}

function registersAt(node: SimNode): RegisterDetail {
  const { held, hasMore } = new RegisterWatch().add([...node.disk.image.registers.values()]);
  return registersOf({ held, hasMore, operation: node.isUp ? node.registerWatch.operation : null }, nameOf);
}

function stateOf(node: SimNode | undefined): ShownNodeState {
  if (node === undefined) return 'gone';
  if (!node.isUp) return 'stopped';
  return node.driver.isPaused || node.process.isFrozen ? 'paused' : 'running';
}
