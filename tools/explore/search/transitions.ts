import { Fingerprints } from './compact.ts';
import { Freezer, Table, type Frozen } from './frozen.ts';
import {
  channelOf,
  Violation,
  type Event,
  type Model,
  type OperationKind,
  type StoringNode,
} from './model.ts';

/** A cluster's state as ids: the history, the counts of used operations, each node, and the sorted backlog of events. */
export type State = number[];
const HISTORY = 0;
export const USED = 1;
const NODES = 2;

/** One event leads to far fewer others, unless a bug causes a loop. */
export const MAX_CHAIN = 2000;

export class EndlessExchange extends Violation {
  constructor() {
    super('liveness', 'the nodes exchange messages without end');
  }
}

interface NodeRow {
  readonly frozen: Frozen<StoringNode>;
  readonly disk: number;
  /** By event. */
  readonly transitions: Map<number, Transition>;
  /** By request. */
  choices: Map<number, number[]> | null;
}

interface EventRow {
  readonly event: Event;
  readonly node: number;
  /** Identifies a disk, or one direction of a link. */
  readonly channel: number;
}

interface Transition {
  readonly node: number;
  readonly events: readonly number[];
  readonly facts: Frozen<unknown[]> | null;
  readonly changesDisk: boolean;
}

/** Applies events to states. The core runs only once for each pair of a node's state and an event. */
export class Transitions {
  readonly backlogStart: number;
  readonly freezer = new Freezer();
  readonly events = new Table(this.freezer, (frozen: Frozen<Event>) => this.#eventRow(frozen.thaw()));
  readonly #disks = new Table(this.freezer, (frozen: Frozen<object>) => frozen);
  readonly #histories = new Table(this.freezer, (frozen: Frozen<object>) => ({
    frozen,
    next: new Map<Frozen, number>(),
  }));
  readonly #nodes = new Table<StoringNode, NodeRow>(this.freezer, (frozen, node) => ({
    frozen,
    disk: this.#disks.idOf(node.disk, frozen.parts[Object.keys(node).indexOf('disk')] as Frozen),
    transitions: new Map(),
    choices: null,
  }));
  #checked = new Fingerprints();

  constructor(readonly model: Model) {
    this.backlogStart = NODES + model.ids.length;
  }

  start(): State {
    const { model } = this;
    const nodes = model.ids.map((id) => this.#nodes.idOf(model.createNode(id)));
    const state = [this.#histories.idOf(model.emptyHistory), 0, ...nodes];
    for (const event of model.setup) {
      const queue = [this.events.idOf(event)];
      for (const next of queue) this.apply(state, next, queue);
    }
    if (model.hasStarted(this.#histories.row(state[HISTORY]).frozen.thaw())) return state;
    throw new Violation('liveness', 'the cluster commits nothing, even without faults');
  }

  choices(state: State, node: number, kind: OperationKind, request: number): readonly number[] {
    const row = this.#nodes.row(state[NODES + node]);
    row.choices ??= new Map();
    let events = row.choices.get(request);
    if (events === undefined) {
      events = this.model.choices(row.frozen.thaw(), kind, request).map((event) => this.events.idOf(event));
      row.choices.set(request, events);
    }
    return events;
  }

  /** Changes the state, and adds the resulting events to `queue`. Returns false if the event has no effect. */
  apply(state: State, id: number, queue: number[]): boolean {
    const { event, node } = this.events.row(id);
    const before = state[NODES + node];
    const row = this.#nodes.row(before);
    const { node: after, events, facts, changesDisk } = row.transitions.get(id) ?? this.#compute(row, id);
    state[NODES + node] = after;
    for (const each of events) queue.push(each);
    if (queue.length > MAX_CHAIN) throw new EndlessExchange();
    if (event.kind === 'crash') this.#dropWrites(state, event);
    const history = state[HISTORY];
    if (facts !== null) state[HISTORY] = this.#recorded(state, facts);
    const changesHistory = state[HISTORY] !== history;
    if (changesHistory || changesDisk) this.#checkDisks(state);
    return after !== before || events.length > 0 || changesHistory;
  }

  /** Returns copies of the state's nodes, in the order of the model's ids. */
  nodesIn(state: State): StoringNode[] {
    return state.slice(NODES, this.backlogStart).map((id) => this.#nodes.row(id).frozen.thaw());
  }

  narrate(state: State, id: number): string {
    const { event, node } = this.events.row(id);
    return this.model.narrate(this.#nodes.row(state[NODES + node]).frozen.thaw(), event);
  }

  #eventRow(event: Event): EventRow {
    return { event, node: this.model.ids.indexOf(event.at), channel: channelOf(this.model, event) };
  }

  #compute({ frozen, disk, transitions }: NodeRow, id: number): Transition {
    const node = frozen.thaw();
    const { events, facts } = this.model.run(node, this.events.row(id).event);
    const after = this.#nodes.idOf(node, frozen);
    const transition = {
      node: after,
      events: events.map((event) => this.events.idOf(event)),
      facts: facts.length === 0 ? null : this.freezer.freeze(facts),
      changesDisk: this.#nodes.row(after).disk !== disk,
    };
    transitions.set(id, transition);
    return transition;
  }

  #dropWrites(state: State, { at }: Event): void {
    const write = this.events.idOf({ kind: 'disk', at });
    state.push(...state.splice(this.backlogStart).filter((event) => event !== write));
  }

  #recorded(state: State, facts: Frozen<unknown[]>): number {
    const { frozen, next } = this.#histories.row(state[HISTORY]);
    let after = next.get(facts);
    if (after === undefined) {
      const history = frozen.thaw();
      for (const fact of facts.thaw()) this.model.record(history, fact);
      after = this.#histories.idOf(history, frozen);
      next.set(facts, after);
    }
    return after;
  }

  #checkDisks(state: State): void {
    const key = [state[HISTORY] ?? 0];
    for (let at = NODES; at < this.backlogStart; at += 1) key.push(this.#nodes.row(state[at]).disk);
    if (!this.#checked.add(key)) return;
    const disks = key.slice(1).map((id) => this.#disks.row(id).thaw());
    try {
      this.model.checkDisks(disks, this.#histories.row(state[HISTORY]).frozen.thaw());
    } catch (error) {
      // A later search must find this violation again.
      this.#checked = new Fingerprints();
      throw error;
    }
  }
}
