import type { HistoryEvent, HistoryOperationName } from '../../src/instruments/check/history/history.ts';
import { createRandom, nextFraction, nextInteger } from '../../src/core/common/random.ts';

/** The behaviour of the clients. */
export interface Load {
  readonly clients: number;
  readonly keys: number;
  /** The share of the operations that are reads. The others are puts, each with a value of its own. */
  readonly reads: number;
  /** The share of the puts whose client gets no response. Half of them take effect, sooner or later. */
  readonly unknown: number;
}

interface Pending {
  readonly process: string;
  readonly f: HistoryOperationName;
  readonly key: string;
  readonly value: string | null;
  readonly isUnknown: boolean;
  /** The operation has taken effect. */
  hasHappened: boolean;
  seen: string | null;
}

/**
 * Generates a linearizable history. In each step, a random client makes a call, applies it atomically, or gets its
 * response.
 */
export function* drawHistory(shape: Load & { operations: number; seed: number }): Generator<HistoryEvent> {
  const random = createRandom(shape.seed);
  const state = new Map<string, string>();
  const pending = new Map<number, Pending>();
  const adrift: Pending[] = [];
  const names = Array.from({ length: shape.clients }, (_, client) => client);
  let index = 0;
  const event = (
    type: HistoryEvent['type'],
    { process, f, key }: Pending,
    value: string | null,
  ): HistoryEvent => {
    index += 1;
    return { index: index - 1, time: index * 1000, process, type, f, key, value };
  };
  for (let called = 0; called < shape.operations || pending.size > 0;) {
    const client = nextInteger(random, 0, shape.clients - 1);
    const operation = pending.get(client);
    if (operation === undefined) {
      if (called === shape.operations) continue;
      called += 1;
      const isRead = nextFraction(random) < shape.reads;
      const next: Pending = {
        process: `c${names[client] ?? 0}`,
        f: isRead ? 'get' : 'put',
        key: `k${nextInteger(random, 1, shape.keys)}`,
        value: isRead ? null : `v${called}`,
        isUnknown: !isRead && nextFraction(random) < shape.unknown,
        hasHappened: false,
        seen: null,
      };
      pending.set(client, next);
      yield event('invoke', next, next.value);
    } else if (operation.isUnknown) {
      pending.delete(client);
      names[client] = (names[client] ?? 0) + shape.clients;
      if (nextInteger(random, 0, 1) === 0) adrift.push(operation);
      yield event('info', operation, operation.value);
    } else if (!operation.hasHappened) {
      const late = nextInteger(random, 0, 99) === 0 ? adrift.shift() : undefined;
      if (late !== undefined) state.set(late.key, late.value ?? '');
      operation.hasHappened = true;
      operation.seen = operation.value ?? state.get(operation.key) ?? null;
      if (operation.value !== null) state.set(operation.key, operation.value);
    } else {
      pending.delete(client);
      yield event('ok', operation, operation.seen);
    }
  }
}
