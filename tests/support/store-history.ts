import { createRandom, nextFraction, nextInteger, type Random } from '../../src/core/common/random.ts';
import type { HistoryEvent, HistoryOperation } from '../../src/instruments/check/history/history.ts';
import type {
  RequestedChange,
  StoreCondition,
  StoreItem,
  StoreLockParameters,
  StoreTransaction,
} from '../../src/instruments/check/history/store-request.ts';
import { after, EMPTY, isMet, type Store } from './store-brute-force.ts';

export interface StoreShape {
  readonly seed: number;
  readonly operations: number;
  readonly clients: number;
  readonly infoRate: number;
  /** Whether answers name revisions. */
  readonly hasRevisions: boolean;
}

type Asked =
  | { readonly f: 'transact'; readonly key: ''; readonly value: StoreTransaction }
  | { readonly f: 'entries'; readonly key: string; readonly value: null }
  | { readonly f: 'acquire'; readonly key: string; readonly value: StoreLockParameters }
  | { readonly f: 'release'; readonly key: string; readonly value: number }
  | { readonly f: 'put'; readonly key: string; readonly value: string }
  | { readonly f: 'get'; readonly key: string; readonly value: null };

type Answer = Pick<HistoryEvent, 'value' | 'applied' | 'revision'>;

interface Client {
  name: string;
  asked: Asked | null;
  answer: Answer | null;
  isUnknown: boolean;
  /** The token of the lock that it holds. */
  token: number | null;
}

const KEYS = ['a1', 'a2', 'b'];
const LOCK = 'job';

/** What clients of one atomic store see. */
export function storeHistory(shape: StoreShape): HistoryEvent[] {
  const random = createRandom(shape.seed);
  const events: HistoryEvent[] = [];
  const clients = Array.from({ length: shape.clients }, (_, at): Client => ({
    name: `c${at}`,
    asked: null,
    answer: null,
    isUnknown: false,
    token: null,
  }));
  let store = EMPTY;
  let called = 0;
  const emit = (client: Client, type: HistoryEvent['type'], response: Partial<Answer>): void => {
    const { asked, name } = client;
    const event = { index: events.length, time: events.length, process: name, type, ...asked, ...response };
    events.push(event as HistoryEvent);
  };
  for (let turn = 0; turn < 40 * shape.operations; turn += 1) {
    const client = clients[nextInteger(random, 0, clients.length - 1)];
    if (client === undefined) break;
    if (client.asked === null) {
      if (called === shape.operations) continue;
      called += 1;
      client.asked = ask(random, store, client.token);
      client.isUnknown = nextFraction(random) < shape.infoRate;
      emit(client, 'invoke', {});
    } else if (client.answer === null) {
      // Some operations whose outcome nobody knows never happen.
      const isLost = client.isUnknown && nextFraction(random) < 0.4;
      const done = isLost
        ? { store, answer: { value: null } }
        : serve(store, client.asked, shape.hasRevisions);
      if (done === null) continue;
      ({ store, answer: client.answer } = done);
    } else {
      const { asked, answer } = client;
      if (client.isUnknown) emit(client, 'info', { value: null });
      else emit(client, 'ok', answer);
      if (client.isUnknown) client.name += "'";
      else if (asked.f === 'acquire') client.token = typeof answer.value === 'number' ? answer.value : null;
      if (asked.f === 'release') client.token = null;
      Object.assign(client, { asked: null, answer: null });
    }
  }
  return events;
}

function ask(random: Random, store: Store, token: number | null): Asked {
  const chance = nextFraction(random);
  const key = KEYS[nextInteger(random, 0, KEYS.length - 1)] ?? 'b';
  const value = String(nextInteger(random, 1, 3));
  if (token !== null && chance < 0.5) return { f: 'release', key: LOCK, value: token };
  if (token === null && chance < 0.3) {
    const mode = nextFraction(random) < 0.4 ? 'shared' : 'exclusive';
    const ifAvailable = nextFraction(random) < 0.5;
    return { f: 'acquire', key: LOCK, value: { mode, ifAvailable, steal: nextFraction(random) < 0.1 } };
  }
  if (chance < 0.5) return { f: 'entries', key: nextFraction(random) < 0.5 ? 'a' : '', value: null };
  if (chance < 0.6) return { f: 'get', key, value: null };
  if (chance < 0.7) return { f: 'put', key, value };
  const item = store.items[key];
  const conditions: StoreCondition[] = [
    { key, value: item?.value ?? null },
    { key, revision: Math.round(item?.revision ?? 0) },
    { key, version: item?.version ?? 0 },
    { lock: LOCK, token: token ?? 99 },
  ];
  const condition = conditions[nextInteger(random, 0, 3)];
  const other = KEYS[nextInteger(random, 0, KEYS.length - 1)] ?? 'b';
  const change: RequestedChange = nextFraction(random) < 0.3 ? { delete: other } : { put: other, value };
  const otherwise: RequestedChange[] = nextFraction(random) < 0.3 ? [{ put: key, value: '4' }] : [];
  const then = [change, { put: key, value }];
  return {
    f: 'transact',
    key: '',
    value: { if: condition === undefined ? [] : [condition], then, else: otherwise },
  };
}

/** Null: the lock is not free yet. */
function serve(store: Store, asked: Asked, hasRevisions: boolean): { store: Store; answer: Answer } | null {
  const revision = Math.max(store.revision, ...store.tokens.map(({ token }) => token)) + 1;
  const named = hasRevisions ? { revision } : {};
  const base = { outcome: 'ok', applied: true, revision, key: asked.key, input: asked.value } as const;
  const run = (operation: object): Store | undefined =>
    after(store, { ...base, ...operation } as HistoryOperation, revision)[0];
  switch (asked.f) {
    case 'transact': {
      const applied = asked.value.if.every((condition) => isMet(store, condition));
      const next = run({ f: 'transact', applied }) ?? store;
      return { store: next, answer: { value: null, ...named, ...(applied ? {} : { applied }) } };
    }
    case 'entries': {
      const items = Object.entries(store.items).filter(([name]) => name.startsWith(asked.key));
      const value = items.map(([key, item]): StoreItem => {
        return { key, value: item.value, ...(hasRevisions ? { revision: item.revision } : {}) };
      });
      return { store, answer: { value, ...(hasRevisions ? { revision: store.revision } : {}) } };
    }
    case 'acquire': {
      const next = run({ f: 'acquire', output: revision });
      if (next !== undefined) return { store: { ...next, revision }, answer: { value: revision } };
      return asked.value.ifAvailable ? { store, answer: { value: null, applied: false } } : null;
    }
    case 'release':
      return { store: run({ f: 'release' }) ?? store, answer: { value: null } };
    case 'put':
      return { store: run({ f: 'put' }) ?? store, answer: { value: asked.value } };
    case 'get':
      return { store, answer: { value: store.items[asked.key]?.value ?? null } };
  }
}

/** Changes what one client was told. It may or may not be possible still. */
export function mutatedStoreHistory(events: readonly HistoryEvent[], seed: number): HistoryEvent[] {
  const random = createRandom(seed);
  const told = events.flatMap(({ type, f }, at) =>
    type === 'ok' && f !== 'release' && f !== 'put' ? [at] : [],
  );
  const position = told[nextInteger(random, 0, Math.max(0, told.length - 1))];
  return events.map((event, at) => (at === position ? changedResponse(event, random) : event));
}

function changedResponse(event: HistoryEvent, random: Random): HistoryEvent {
  const { applied = true, ...rest } = event;
  const by = nextInteger(random, 0, 1) * 2 - 1;
  if (event.revision !== undefined && nextFraction(random) < 0.4)
    return { ...event, revision: Math.max(0, event.revision + by) };
  switch (event.f) {
    case 'transact':
      return applied ? { ...rest, applied: false } : rest;
    case 'acquire':
      if (typeof event.value !== 'number') return { ...rest, f: 'acquire', value: nextInteger(random, 1, 6) };
      if (nextFraction(random) < 0.3) return { ...event, value: null, applied: false };
      return { ...event, value: Math.max(1, event.value + by) };
    case 'entries': {
      const items = event.value ?? [];
      if (nextFraction(random) < 0.5) return { ...event, value: items.slice(1) };
      return { ...event, value: items.map((item, at) => (at === 0 ? { ...item, value: '2' } : item)) };
    }
    case 'get':
      return { ...event, value: event.value === '1' ? '2' : '1' };
    default:
      return event;
  }
}
