import { FIRST_CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import { configurationInForce, ownKind } from '../../core/raft/state.ts';
import { electorates, isQuorum } from '../../core/raft/configuration.ts';
import type { Configuration } from '../../core/raft/log-entry.ts';
import type { ConfigurationChange, Operation, OperationResult } from '../../core/raft/message.ts';
import { encodeEnvelope } from '../../core/session/envelope.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';
import type { CrashOutcome } from '../disk/disk.ts';
import type { SimNetwork } from './network.ts';
import type { SimNode } from './node.ts';
import type { RoomVotes } from './room-votes.ts';
import { FaultTimetable } from '../common/fault-timetable.ts';
import type { Scheduler } from '../common/scheduler.ts';
import type { ScheduledFault, ScheduledFaultKind } from '../common/fault-kinds.ts';

/** The parts of the world that the nemesis may change. */
export interface NemesisDeps {
  readonly scheduler: Scheduler;
  readonly network: SimNetwork;
  /** All members, including crashed ones, but not those whose disk was wiped. */
  members(): readonly SimNode[];
  /** Places the votes as a room does, or is null if the Raft core places them itself. */
  readonly votes: RoomVotes | null;
  /** Tells all nodes their links, and repeats the greetings. */
  relink(): void;
  /** Deletes the disk of `node`. A new member takes its place. */
  wipe(node: SimNode): void;
  onResult(operation: Operation, result: OperationResult): void;
  /** Moves the registers to other members. `pick` chooses them. */
  moveRegisters(pick: number): void;
  /** Whether the registers survive the loss of these members' disks. */
  readonly canLoseReplicas: (gone: ReadonlySet<MemberId>) => boolean;
  /** Whether the registers survive the removal of these members. */
  readonly canRemoveReplicas: (gone: ReadonlySet<MemberId>) => boolean;
  onFault(kind: ScheduledFaultKind | CrashOutcome): void;
}

type Cut = (from: MemberId, to: MemberId) => boolean;

/** How long the leader is cut off. It steps down within this time. */
const QUESTION_MS = 2500;
/** The voter counts to draw from. A single voter is the most common, because its handover skips joint consensus. */
const MOVED_VOTERS = [1, 1, 1, 1, 2, 3, 5];

/** Runs a schedule of faults. It also ends each fault, or all of them in `healAll`. */
export class Nemesis {
  /** Members whose links are closed. Unlike a cut, both sides know that. */
  readonly disconnected = new Set<MemberId>();
  /** Members that were wiped, or will be removed and then wiped. */
  readonly #doomed = new Set<MemberId>();
  #commands = 0;
  readonly #cuts = new Set<Cut>();
  readonly #timetable: FaultTimetable;
  #isOver = false;

  constructor(
    private readonly deps: NemesisDeps,
    faults: readonly ScheduledFault[],
  ) {
    const { scheduler, network } = deps;
    network.isCut = (from, to) => {
      for (const cut of this.#cuts) if (cut(from, to)) return true;
      return false;
    };
    this.#timetable = new FaultTimetable(scheduler);
    this.#timetable.plan(faults, (fault) => this.#strike(fault));
  }

  /** Ends all faults. The network works again and every node runs. */
  healAll(): void {
    this.#isOver = true;
    this.#timetable.endAll();
    for (const node of this.deps.members()) {
      node.process.thaw();
      if (!node.isUp) node.restart();
      node.disk.slowMs = 0;
      node.disk.failNext = false;
    }
    this.deps.network.releaseHeld();
  }

  /** Cuts the selected links until `endLastingFaults` is called. */
  cut(cut: Cut): void {
    this.#cuts.add(cut);
  }

  /** Ends the faults that `healAll` leaves in force. */
  endLastingFaults(): void {
    this.#cuts.clear();
    for (const node of this.deps.members()) node.staysDown = false;
    this.healAll();
  }

  #strike(fault: ScheduledFault): void {
    if (this.#begin(fault)) this.deps.onFault(fault.kind);
  }

  /** Returns false if the fault is impossible now, or would destroy the quorum permanently. */
  #begin(fault: ScheduledFault): boolean {
    const members = this.deps.members();
    const node =
      (fault.hitsLeader && leaderAmong(members)) ?? members[fault.pick % Math.max(1, members.length)];
    if (node === undefined) return false;
    switch (fault.kind) {
      case 'isolate':
      case 'split':
      case 'bridge':
      case 'ring':
      case 'one-way':
        return this.#partition(fault, fault.kind, members, node);
      case 'busy-leader':
        return this.#isolateBusyLeader(fault, members);
      case 'late-return':
        return this.#isolateRival(fault, members);
      case 'loss':
      case 'delay':
      case 'duplicate':
      case 'reorder':
      case 'hold':
        return this.#addNetworkFault(fault);
      case 'reconnect':
        return this.#disconnect(fault, node);
      case 'stale-greeting':
        return this.#greetAsOlder(fault, members, node);
      case 'move-votes':
        return this.#moveVotes(fault, members);
      case 'proxy':
        return this.#setRules(fault, node);
      case 'crash':
        return this.#crash(fault, node);
      case 'flicker':
        return this.#flicker(fault, node);
      case 'pause':
        return this.#pause(fault, node);
      case 'doze':
        return this.#freezeReadingLeader(fault);
      case 'late-question':
        return this.#delayQuestions(fault, members);
      case 'disk-slow':
        return this.#slowDisk(fault, node);
      case 'disk-error':
        return this.#breakDisk(fault, node);
      default:
        return this.#command(fault, members, node);
    }
  }

  #during(fault: ScheduledFault, undo: () => void): boolean {
    this.#timetable.during(fault.forMs, undo);
    return true;
  }

  // ── The network ───────────────────────────────────────────────────────────────────────────────

  #partition(
    fault: ScheduledFault,
    shape: PartitionKind,
    members: readonly SimNode[],
    node: SimNode,
  ): boolean {
    const ids = members.map(({ id }) => id);
    const cut = SHAPES[shape](ids, ids.indexOf(node.id), fault.pick);
    this.#cuts.add(cut);
    if (shape === 'isolate' && fault.strength < 0.6) this.#stirUp(fault, node);
    return this.#during(fault, () => this.#cuts.delete(cut));
  }

  /** Isolates the leader and sends it writes. When it reconnects, it campaigns with those uncommitted entries. */
  #isolateBusyLeader(fault: ScheduledFault, members: readonly SimNode[]): boolean {
    const leader = leaderAmong(members);
    if (leader === undefined) return false;
    const cut = cutAround(leader.id);
    this.#cuts.add(cut);
    const forMs = Math.min(fault.forMs, 4000);
    for (let count = 0; count < 12 * fault.strength; count += 1) {
      this.#commands += 1;
      const set = { op: 'SET', key: 'busy', val: `${this.#commands}` } as const;
      const command = encodeEnvelope({ kind: 'plain', command: encodeTransaction([set]) });
      const operation = { kind: 'command', command, repeatable: false } as const;
      leader.driver.request(operation, forMs, (result) => this.deps.onResult(operation, result));
    }
    this.#stirUp({ ...fault, forMs, strength: 1 }, leader);
    return this.#during({ ...fault, forMs }, () => this.#cuts.delete(cut));
  }

  /** A follower campaigns while it is cut off, so that it returns with a newer term than its leader has. */
  #isolateRival(fault: ScheduledFault, members: readonly SimNode[]): boolean {
    const rivals = members.filter(
      ({ isUp, raft }) => isUp && raft.role !== 'leader' && ownKind(raft) === 'voter',
    );
    const rival = rivals[fault.pick % Math.max(1, rivals.length)];
    if (rival === undefined) return false;
    const cut = cutAround(rival.id);
    this.#cuts.add(cut);
    this.#stirUp({ ...fault, strength: 0 }, rival);
    return this.#during(fault, () => this.#cuts.delete(cut));
  }

  /**
   * Makes a node campaign while it is cut off, so that it returns with a higher term than the others. Or makes it
   * campaign when it returns, with the entries that it appended alone.
   */
  #stirUp(fault: ScheduledFault, node: SimNode): void {
    const { scheduler } = this.deps;
    const delayMs = fault.strength < 0.2 ? fault.forMs / 2 : fault.forMs + 1;
    scheduler.at(scheduler.now + delayMs, () => {
      node.process.run(() => {
        if (!this.#isOver) node.driver.campaign();
      });
    });
  }

  #addNetworkFault(fault: ScheduledFault): boolean {
    const { network } = this.deps;
    const { kind, strength } = fault;
    if (kind === 'loss') network.faults.lossProbability = 0.05 + 0.4 * strength;
    if (kind === 'duplicate') network.faults.duplicateProbability = 0.05 + 0.4 * strength;
    if (kind === 'hold') network.faults.holdProbability = 0.02 + 0.1 * strength;
    if (kind === 'reorder' || kind === 'delay') {
      network.faults.reorderProbability = kind === 'delay' ? 0.9 : 0.3;
      network.faults.reorderMs = kind === 'delay' ? 20 + 300 * strength : 20 + 3000 * strength;
    }
    return this.#during(fault, () => {
      if (kind === 'loss') network.faults.lossProbability = 0;
      if (kind === 'duplicate') network.faults.duplicateProbability = 0;
      if (kind === 'reorder' || kind === 'delay') network.faults.reorderProbability = 0;
      if (kind !== 'hold') return;
      network.faults.holdProbability = 0;
      network.releaseHeld();
    });
  }

  #disconnect(fault: ScheduledFault, { id }: SimNode): boolean {
    this.disconnected.add(id);
    this.deps.relink();
    return this.#during(fault, () => {
      this.disconnected.delete(id);
      this.deps.relink();
    });
  }

  /** The other nodes believe that this node runs an earlier release, until its next greeting. */
  #greetAsOlder(fault: ScheduledFault, members: readonly SimNode[], node: SimNode): boolean {
    for (const { process, driver } of members.filter((other) => other !== node && other.isUp))
      process.run(() => driver.setMemberVersion(node.id, FIRST_CLUSTER_VERSION));
    return this.#during(fault, () => this.deps.relink());
  }

  /** Drops or delays some messages of one node, through the production proxy. */
  #setRules(fault: ScheduledFault, node: SimNode): boolean {
    const rules: FaultRule[] = [
      { id: 'drop', kind: 'drop', probability: fault.strength / 2 },
      { id: 'delay', kind: 'delay', delayMs: [0, Math.round(200 * fault.strength)] },
    ];
    node.setRules('nemesis', rules);
    return this.#during(fault, () => node.setRules('nemesis', []));
  }

  // ── One node ──────────────────────────────────────────────────────────────────────────────────

  #crash(fault: ScheduledFault, node: SimNode): boolean {
    if (!node.isUp) return false;
    const outcome = node.crash();
    if (outcome !== 'no-write') this.deps.onFault(outcome);
    return this.#during(fault, () => {
      if (!node.isUp && this.#isThere(node)) node.restart();
    });
  }

  /** Crashes a node in the middle of its next write, and restarts it shortly after. */
  #flicker(fault: ScheduledFault, node: SimNode): boolean {
    const { scheduler } = this.deps;
    const endsAt = scheduler.now + fault.forMs;
    const downMs = 1 + Math.round(40 * fault.strength);
    const watch = (): void => {
      if (this.#isOver || !node.isUp || !this.#isThere(node) || scheduler.now > endsAt) return;
      if (!node.disk.isWriting) {
        scheduler.at(scheduler.now + 1, watch);
        return;
      }
      // The crash hits this write or one soon after it.
      scheduler.at(scheduler.now + (fault.pick % 16), () => {
        if (!this.#isOver && node.isUp && this.#isThere(node)) this.#blink(node, downMs);
      });
    };
    watch();
    return true;
  }

  #blink(node: SimNode, downMs: number): void {
    const { scheduler } = this.deps;
    this.deps.onFault(node.crash());
    scheduler.at(scheduler.now + downMs, () => {
      if (!node.isUp && this.#isThere(node)) node.restart();
    });
  }

  #isThere(node: SimNode): boolean {
    return this.deps.members().includes(node);
  }

  #pause(fault: ScheduledFault, node: SimNode): boolean {
    if (!node.isUp || node.process.isFrozen) return false;
    const { process } = node;
    process.freeze();
    return this.#during(fault, () => process.thaw());
  }

  /**
   * Freezes a leader while it confirms reads, for long enough that another leader replaces it. More reads arrive
   * meanwhile.
   */
  #freezeReadingLeader(fault: ScheduledFault): boolean {
    const { scheduler } = this.deps;
    const leader = leaderAmong(this.deps.members());
    if (leader === undefined) return false;
    const { process } = leader;
    const deadline = scheduler.now + 2000;
    const wait = (): void => {
      const { leadership } = leader.raft;
      if (this.#isOver || leadership === null || process.isFrozen || scheduler.now > deadline) return;
      if (leadership.confirmedRound === leadership.readRound) {
        scheduler.at(scheduler.now + 1, wait);
        return;
      }
      process.freeze();
      this.#during({ ...fault, forMs: 2000 + Math.round(4000 * fault.strength) }, () => process.thaw());
    };
    wait();
    return true;
  }

  /** Delays the read requests of followers until their leader is cut off and replaced. */
  #delayQuestions(fault: ScheduledFault, members: readonly SimNode[]): boolean {
    const { scheduler, network } = this.deps;
    const leader = leaderAmong(members);
    const others = members.filter((other) => other !== leader && other.isUp && !other.process.isFrozen);
    const nextLeader = others[fault.pick % Math.max(1, others.length)];
    if (leader === undefined || nextLeader === undefined) return false;
    const cut = cutAround(leader.id);
    const after = (ms: number, act: () => void): void =>
      scheduler.at(scheduler.now + ms, () => {
        if (!this.#isOver) act();
      });
    network.isHeld = ({ type, to }) => type === 'readIndexRequest' && to === leader.id;
    after(300, () => {
      this.#cuts.add(cut);
      nextLeader.process.run(() => nextLeader.driver.campaign());
    });
    for (let ms = 500; ms < QUESTION_MS; ms += 100) after(ms, () => network.releaseHeld());
    return this.#during({ ...fault, forMs: QUESTION_MS }, () => {
      this.#cuts.delete(cut);
      network.isHeld = () => false;
      network.releaseHeld();
    });
  }

  #slowDisk(fault: ScheduledFault, node: SimNode): boolean {
    node.disk.slowMs = Math.round(20 + 1500 * fault.strength);
    return this.#during(fault, () => {
      node.disk.slowMs = 0;
    });
  }

  /** Makes the node's next write fail, which stops the node. It restarts when the fault ends. */
  #breakDisk(fault: ScheduledFault, node: SimNode): boolean {
    if (!node.isUp) return false;
    node.disk.failNext = true;
    return this.#during(fault, () => {
      node.disk.failNext = false;
      if (!node.isUp && this.#isThere(node)) node.restart();
    });
  }

  // ── Requests of people ────────────────────────────────────────────────────────────────────────

  #command(fault: ScheduledFault, members: readonly SimNode[], node: SimNode): boolean {
    const asked = members.filter(({ isUp, process }) => isUp && !process.isFrozen);
    const contact = asked[(fault.pick >> 4) % Math.max(1, asked.length)];
    if (contact === undefined) return false;
    const request = (operation: Parameters<SimNode['driver']['request']>[0]): boolean => {
      contact.driver.request(operation, 2000, (result) => this.deps.onResult(operation, result));
      return true;
    };
    switch (fault.kind) {
      case 'transfer':
        return request({ kind: 'transfer', to: node.id });
      case 'campaign':
        this.#rival(fault, asked);
        return true;
      case 'move-registers':
        this.deps.moveRegisters(fault.pick);
        return true;
      case 'snapshot':
        contact.driver.compact();
        return true;
      case 'wipe':
        if (!this.#lose(members, node, this.deps.canLoseReplicas)) return false;
        this.deps.wipe(node);
        return true;
      case 'remove':
      case 'replace': {
        const changes = changesFor(fault.kind, node, configurationInForce(contact.raft).configuration);
        const { canLoseReplicas, canRemoveReplicas } = this.deps;
        const canLose = fault.kind === 'remove' ? canRemoveReplicas : canLoseReplicas;
        if (changes === null || !this.#lose(members, node, canLose)) return false;
        return request({ kind: 'change', changes });
      }
      default:
        return false;
    }
  }

  #moveVotes(fault: ScheduledFault, members: readonly SimNode[]): boolean {
    const { votes } = this.deps;
    const voters = MOVED_VOTERS[fault.pick % MOVED_VOTERS.length] ?? 1;
    const yielding = fault.strength < 0.5 ? (leaderAmong(members)?.id ?? null) : null;
    return votes !== null && this.#during(fault, votes.move({ voters, yielding }));
  }

  /** Several nodes campaign at the same time, and again shortly after. */
  #rival({ pick, strength }: ScheduledFault, asked: readonly SimNode[]): void {
    const { scheduler } = this.deps;
    for (let round = 0; round <= 3 * strength; round += 1) {
      const chosen = pick >> (4 + round);
      scheduler.at(scheduler.now + round * (10 + 300 * strength), () => {
        for (const [position, { isUp, process, driver }] of asked.entries()) {
          if (!this.#isOver && isUp && !process.isFrozen && ((chosen >> position) & 1) === 1)
            driver.campaign();
        }
      });
    }
  }

  /**
   * Marks a member as lost, unless a configuration that may be in force would lose its quorum. Returns whether it
   * did.
   */
  #lose(
    members: readonly SimNode[],
    lost: SimNode,
    canLoseReplicas: NemesisDeps['canLoseReplicas'],
  ): boolean {
    const there = new Set(members.filter((node) => node !== lost).map(({ id }) => id));
    const canLose =
      canLoseReplicas(new Set([...this.#doomed, lost.id])) &&
      members.every(({ raft }) =>
        raft.configurations.every(({ configuration }) =>
          isQuorum(electorates(configuration), (id) => there.has(id)),
        ),
      );
    if (canLose) this.#doomed.add(lost.id);
    return canLose;
  }
}

function changesFor(
  kind: 'remove' | 'replace',
  { id }: SimNode,
  { members }: Configuration,
): ConfigurationChange[] | null {
  const isVoter = members.some((member) => member.id === id && member.kind === 'voter');
  if (kind === 'remove') return members.length > 2 ? [{ kind: 'remove', id }] : null;
  const learner = members.find((member) => member.kind === 'learner' && member.id !== id);
  if (learner === undefined || !isVoter) return null;
  return [
    { kind: 'demote', id },
    { kind: 'promote', id: learner.id },
  ];
}

type PartitionKind = 'isolate' | 'split' | 'bridge' | 'ring' | 'one-way';

function leaderAmong(members: readonly SimNode[]): SimNode | undefined {
  return members.find(({ isUp, raft }) => isUp && raft.role === 'leader');
}

/** Cuts the links between one member and all others. */
function cutAround(id: MemberId | undefined): Cut {
  return (from, to) => (from === id) !== (to === id);
}

/** The directed links that each shape cuts, by the positions of the members. */
const SHAPES: Record<PartitionKind, (ids: readonly MemberId[], position: number, pick: number) => Cut> = {
  isolate: (ids, position) => cutAround(ids[position]),
  split: (ids, position) => {
    const half = Math.floor(ids.length / 2);
    const side = new Set(ids.map((_, offset) => ids[(position + offset) % ids.length]).slice(0, half));
    return (from, to) => side.has(from) !== side.has(to);
  },
  bridge: (ids, position) => {
    const others = ids.filter((_, other) => other !== position);
    const left = new Set(others.slice(0, Math.ceil(others.length / 2)));
    const isBridge = (id: MemberId): boolean => id === ids[position];
    return (from, to) => !isBridge(from) && !isBridge(to) && left.has(from) !== left.has(to);
  },
  /** Every member sees a majority, but no two see the same one. */
  ring: (ids, position) => (from, to) => {
    const distance = Math.abs(ids.indexOf(from) - ids.indexOf(to));
    const around = Math.min(distance, ids.length - distance);
    if (ids.length > 3) return around > Math.floor(ids.length / 4) + 1;
    const ends = [ids[position], ids[(position + 1) % ids.length]];
    return ends.includes(from) && ends.includes(to);
  },
  /** One member can only send, or only receive. */
  'one-way': (ids, position, pick) =>
    pick % 2 === 0 ? (_, to) => to === ids[position] : (from) => from === ids[position],
};
