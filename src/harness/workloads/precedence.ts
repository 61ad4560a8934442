import type { Finding, Operation } from './workload.ts';

/** Says why one transaction precedes another, given their names. */
export type Reason = (earlier: string, later: string) => string;

/** A transaction, or a junction that joins many earlier transactions to many later ones with few edges. */
export interface Vertex {
  readonly operation: Operation | null;
  readonly edges: Edge[];
}

/** An edge into a junction has no reason. */
interface Edge {
  readonly to: Vertex;
  readonly reason: Reason | null;
}

/** How many vertices of a long cycle are tried as the start of a shorter one. */
const SHORTENINGS = 10;
const REAL_TIME: Reason = (earlier, later) => `${later} began after ${earlier} had ended`;

/** Which transactions must precede which. A serial order exists exactly if the graph has no cycle. */
export class Precedence {
  readonly #vertices: Vertex[] = [];

  add(operation: Operation | null): Vertex {
    const vertex = { operation, edges: [] };
    this.#vertices.push(vertex);
    return vertex;
  }

  /** Adds the order of real time, and then looks for a cycle. */
  check(): Finding | null {
    this.#addRealTime();
    const start = this.#vertexOnCycle();
    if (start === undefined) return null;
    const cycle = shortestCycle(start)
      .slice(0, SHORTENINGS)
      .map(({ to }) => shortestCycle(to))
      .reduce((best, other) => (other.length < best.length ? other : best));
    return explain(cycle);
  }

  /** Each return is a junction, which precedes the next return and all calls up to that. */
  #addRealTime(): void {
    const events = this.#vertices.flatMap((vertex) => {
      const { operation } = vertex;
      if (operation === null) return [];
      const call = { vertex, at: operation.call, isCall: true };
      return operation.outcome === 'ok' ? [call, { vertex, at: operation.return, isCall: false }] : [call];
    });
    let latest = this.add(null);
    for (const { vertex, isCall } of events.sort((a, b) => a.at - b.at)) {
      if (isCall) latest.edges.push({ to: vertex, reason: REAL_TIME });
      else {
        const junction = this.add(null);
        latest.edges.push({ to: junction, reason: null });
        vertex.edges.push({ to: junction, reason: null });
        latest = junction;
      }
    }
  }

  /** A depth-first search. It has its own stack, because a path can be as long as the history. */
  #vertexOnCycle(): Vertex | undefined {
    const states = new Map<Vertex, 'on path' | 'done'>();
    const stack = [...this.#vertices];
    for (let vertex = stack.at(-1); vertex !== undefined; vertex = stack.at(-1)) {
      if (states.has(vertex)) {
        states.set(vertex, 'done');
        stack.pop();
        continue;
      }
      states.set(vertex, 'on path');
      for (const { to } of vertex.edges) {
        if (states.get(to) === 'on path') return to;
        if (!states.has(to)) stack.push(to);
      }
    }
    return undefined;
  }
}

/** The edges into the transactions of a shortest cycle through `start`. Junctions do not count. */
function shortestCycle(start: Vertex): Edge[] {
  const arrivals = new Map<Vertex, { from: Vertex; edge: Edge }>();
  let level = [start];
  while (!arrivals.has(start)) {
    const next: Vertex[] = [];
    // The loop also visits the junctions that it adds to `level`.
    for (const from of level)
      for (const edge of from.edges) {
        if (arrivals.has(edge.to)) continue;
        arrivals.set(edge.to, { from, edge });
        (edge.to.operation === null ? level : next).push(edge.to);
      }
    level = next;
  }
  const cycle: Edge[] = [];
  for (let arrival = arrivals.get(start); arrival !== undefined; arrival = arrivals.get(arrival.from)) {
    if (arrival.edge.reason !== null) cycle.push(arrival.edge);
    if (arrival.from === start) break;
  }
  return cycle.reverse();
}

function explain(cycle: readonly Edge[]): Finding {
  const operations = cycle.flatMap(({ to }) => to.operation ?? []).sort((a, b) => a.call - b.call);
  const names = new Map<unknown, string>(operations.map((operation, at) => [operation, `T${at + 1}`]));
  const start = cycle.findIndex(({ to }) => to.operation === operations[0]) + 1;
  const reasons = [...cycle.slice(start), ...cycle.slice(0, start)].map(({ to, reason }, at, edges) => {
    const earlier = names.get(edges.at(at - 1)?.to.operation) ?? '';
    const later = names.get(to.operation) ?? '';
    return `${earlier} must precede ${later}, because ${reason?.(earlier, later) ?? ''}.`;
  });
  const text = `No order explains these ${operations.length} transactions, numbered as they began. ${reasons.join(' ')}`;
  return { property: 'strict serializability', text, operations };
}
