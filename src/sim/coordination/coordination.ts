import type { HistoryEvent } from '../../check/history.ts';
import type { Random } from '../../core/random.ts';
import type { AssembledChunks } from '../assembled-chunks.ts';
import type { SimNode } from '../node.ts';
import type { Scheduler } from '../scheduler.ts';
import { Claims } from './claims.ts';
import { KeyClient } from './key-client.ts';
import { LockClient } from './lock-client.ts';
import { RangeClient } from './range-client.ts';
import { Truth } from './truth.ts';
import { Watcher } from './watcher.ts';

export interface CoordinationParts {
  /** What the clients saw. */
  readonly history: HistoryEvent[];
  readonly scheduler: Scheduler;
  readonly random: Random;
  /** Now and then nobody wants anything, and nothing lives for long. So the log has long gaps. */
  readonly isQuiet: boolean;
  /** Something has happened that counts for coverage. */
  count(what: string): void;
  /** All nodes that run. */
  nodes(): readonly SimNode[];
  readonly violate: (invariant: string, detail: string) => void;
}

/** Clients of locks, of keys that go with a tab, and of watches, and what the cluster promises them. */
export class Coordination {
  readonly clients: readonly (LockClient | KeyClient | RangeClient)[];
  readonly #truth: Truth;
  readonly #claims: Claims;
  readonly #watchers: readonly Watcher[];
  /** Locks that the entry has changed which a node applies now. */
  readonly #changed = new Map<object, Set<string>>();

  constructor(private readonly parts: CoordinationParts) {
    const { violate } = parts;
    this.#truth = new Truth(violate);
    this.#claims = new Claims(violate);
    const common = {
      ...parts,
      truth: this.#truth,
      claims: this.#claims,
      // Until the level has risen, nobody can use any of this.
      nodes: () => parts.nodes().filter(({ values }) => values.hasRevisions),
    };
    this.clients = [
      ...['l1', 'l2', 'l3'].map((name) => new LockClient({ ...common, name })),
      ...(parts.isQuiet ? [] : ['a', 'b'].map((name) => new KeyClient({ ...common, name }))),
      ...(parts.isQuiet ? [] : [new RangeClient({ ...common, prefix: 'key/' })]),
    ];
    this.#watchers = ['', 'key/'].map((prefix) => new Watcher({ ...common, prefix }));
  }

  onAssembled({ process, node: { values }, watches }: AssembledChunks): void {
    const { parts } = this;
    values.listener = {
      onSet: (key, value, previous) => {
        this.#truth.onSet(process, values.revision, key, value);
        watches.onSet(key, value, previous);
      },
      onRestored: (before) => watches.onRestored(before),
    };
    const upgrade = values.upgrade.bind(values);
    const end = values.end.bind(values);
    const { onLock } = values;
    values.upgrade = (from, to, revision) => {
      upgrade(from, to, revision);
      if (values.hasRevisions) this.#truth.onUpgraded(revision);
      if (values.hasRevisions) parts.count('revisions begin');
    };
    values.end = (sessions, revision) => {
      this.#onEnd(sessions);
      end(sessions, revision);
    };
    const changed = new Set<string>();
    this.#changed.set(values, changed);
    values.onLock = (name) => {
      if (name !== null) changed.add(name);
      onLock(name);
    };
  }

  /** A node has applied a whole entry. */
  onApply({ values }: SimNode): void {
    const changed = this.#changed.get(values);
    for (const name of changed ?? []) this.#claims.checkQueue(name, values.locks.queueOf(name));
    changed?.clear();
  }

  stop(): void {
    for (const client of this.clients) client.stop();
  }

  /** The faults have ended for these nodes. */
  settle(healthy: readonly SimNode[]): void {
    for (const watcher of this.#watchers) watcher.settle(healthy);
  }

  /**
   * The faults ended long ago, and nobody has asked for anything since. What is left belongs to tabs that run and can be
   * reached, and everybody knows everything.
   */
  check(healthy: readonly SimNode[]): void {
    const { violate } = this.parts;
    const alive = new Set(healthy.map(({ lease }) => lease.id));
    for (const { id, values } of healthy) {
      if (!values.hasRevisions) violate('liveness', `${id} does not know revisions`);
      for (const [key] of values.entries()) {
        const item = values.item(key);
        if (item === null) continue;
        this.#truth.checkItem(id, key, item);
        if (item.owner !== 0 && !alive.has(item.owner))
          violate('what a tab owns goes with it', `"${key}" outlives session ${item.owner}`);
      }
      for (const [name, queue] of values.locks.queues())
        for (const { owner } of queue)
          violate(
            'what a tab owns goes with it',
            `session ${owner} still ${alive.has(owner) ? 'keeps' : 'outlives its tab with'} "${name}"`,
          );
    }
    for (const { name, token } of this.#claims.active)
      violate('who has lost a lock is told', `"${name}" is free, and somebody holds it with ${token}`);
    for (const { missing } of this.#watchers)
      if (missing !== null)
        violate('a watch sees exactly the committed changes', `${JSON.stringify(missing)} was not told`);
  }

  /** The tab must have given its session up before, as far as it can know the time. */
  #onEnd(sessions: readonly number[]): void {
    this.parts.count('session ended');
    for (const node of this.parts.nodes()) {
      const { id } = node.lease;
      if (id === null || !sessions.includes(id) || node.process.isFrozen) continue;
      this.parts.violate('a session lives as long as its tab', `${node.id} still relies on session ${id}`);
    }
  }
}
