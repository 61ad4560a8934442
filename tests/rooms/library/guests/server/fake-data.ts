import { expect, vi, type Mock } from 'vitest';
import type { Instruction } from '../../../../../src/core/kv/instruction.ts';
import { isWithin, rangeOfBounds, rangeOfPrefix, type KeyRange } from '../../../../../src/core/kv/range.ts';
import { GUEST_STATE } from '../../../../../src/rooms/library/contract/room-keys.ts';
import type { WatchMessage, WatchResponse, WatchScope } from '../../../../../src/node/contract/contract.ts';
import type { ItemView } from '../../../../../src/node/contract/item-view.ts';
import { APP_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import { Watch, type ReaderPort, type Unpack } from '../../../../../src/tab/data/reads/watch.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

export const OWN_TIMEOUT_MS = 4000;

/** Lets all pending promise callbacks run. */
export const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** The node's end of a watch. */
class NodeWatch {
  readonly reader: Watch<WatchMessage>;
  /** The messages from the page. */
  readonly requests: WatchResponse[] = [];
  isOpen = true;
  onAlarm: (afterMs: number) => void = () => undefined;
  readonly #port: ReaderPort = {
    onmessage: null,
    close: () => undefined,
    postMessage: (request) => {
      this.requests.push(request);
      if (typeof request === 'number') this.onAlarm(request);
    },
  };

  constructor(
    readonly scope: WatchScope,
    unpack: Unpack<WatchMessage>,
  ) {
    this.reader = new Watch(scope, unpack, () => (this.isOpen = false));
    this.reader.follow({ port1: this.#port, port2: null }, () => undefined);
  }

  push(data: WatchMessage): Promise<void> {
    this.#port.onmessage?.call(this.#port as never, { data } as never);
    return settle();
  }
}

/** A `SharedData` on a map. It feeds the mirrors of the invitations, and leaves other watches to the test. */
export class FakeData {
  readonly clock = new ManualClock();
  readonly stored = new Map<string, ItemView>();
  readonly mirrors: NodeWatch[] = [];
  readonly watches: NodeWatch[] = [];
  revision = 0;
  /** While true, the mirrors miss all writes. */
  isMirrorStale = false;

  readonly deps = { config: structuredClone(APP_DEFAULTS), platform: { clock: this.clock } };
  readonly views = { add: () => undefined, delete: () => undefined };
  readonly calls = { node: {} as object | null, claims: { untilFree: vi.fn(() => Promise.resolve()) } };
  readonly progress = { advancedAt: -Infinity };
  readonly checkVersion = (): void => undefined;
  readonly ownTimeoutMs = OWN_TIMEOUT_MS;
  failure: Error | null = null;
  roundTripMs = 0;
  leaseId = 1;
  readonly startOwnTimeout = () => OWN_TIMEOUT_MS;
  readonly startTimeout = (options?: { timeoutMs?: number }) => options?.timeoutMs ?? 9000;
  readonly withOwnTimeout = <T>(call: (timeoutMs: number) => T) => call(OWN_TIMEOUT_MS);
  readonly decode = vi.fn((_key: string, text: string): unknown => JSON.parse(text));
  readonly items = vi.fn((of: readonly string[] | KeyRange, _options?: object) =>
    Promise.resolve(this.read(of)),
  );
  readonly commit = vi.fn((instructions: readonly Instruction[]) =>
    Promise.resolve(this.apply(instructions)),
  );

  open(scope: WatchScope, unpack: Unpack<WatchMessage>): Watch<WatchMessage> {
    const watch = new NodeWatch(scope, unpack);
    if ('prefix' in scope && scope.prefix.startsWith(GUEST_STATE)) this.#feed(watch);
    else this.watches.push(watch);
    return watch.reader;
  }

  /** The latest watch that is not a mirror. */
  get watch(): NodeWatch {
    return this.watches.at(-1) ?? expect.unreachable();
  }

  /** The latest mirror of the invitations. */
  get mirror(): NodeWatch {
    return this.mirrors.at(-1) ?? expect.unreachable();
  }

  read(of: readonly string[] | KeyRange): ItemView[] {
    if ('from' in of) return [...this.stored.values()].filter(({ key }) => isWithin(of, key));
    return of.flatMap((key) => this.stored.get(key) ?? []);
  }

  set(key: string, val: string | null): Promise<void> {
    this.apply([{ op: 'SET', key, val }]);
    return settle();
  }

  apply(instructions: readonly Instruction[]): { applied: boolean; revision: number } {
    this.revision += 1;
    const { revision } = this;
    if (!instructions.every((each) => this.#passes(each))) return { applied: false, revision };
    const written = instructions.flatMap((each) => this.#writesOf(each));
    for (const { key, value } of written) {
      const { createdRevision = revision, version = 0 } = this.stored.get(key) ?? {};
      if (value === null) this.stored.delete(key);
      else this.stored.set(key, { key, value, revision, createdRevision, version: version + 1 });
    }
    const changes = written
      .filter(({ key }) => key.startsWith(GUEST_STATE))
      .map((each) => ({ ...each, revision, previous: null }));
    if (changes.length > 0 && !this.isMirrorStale)
      for (const mirror of this.mirrors) void mirror.push({ type: 'changes', revision, changes });
    return { applied: true, revision };
  }

  /** Sends the whole state to the latest mirror. */
  reloadMirror(): Promise<void> {
    return this.mirror.push({
      type: 'state',
      revision: this.revision,
      items: this.read(rangeOfPrefix(GUEST_STATE)),
    });
  }

  /** Advances the clock in steps, between which promise callbacks run. */
  async pass(ms: number): Promise<void> {
    await settle();
    for (let leftMs = ms; leftMs > 0; leftMs -= 100) {
      this.clock.advance(Math.min(100, leftMs));
      await settle();
    }
  }

  #feed(mirror: NodeWatch): void {
    let cancel = (): void => undefined;
    mirror.onAlarm = (afterMs) => {
      cancel();
      cancel = this.clock.after(
        afterMs,
        () => void mirror.push({ type: 'changes', revision: 0, changes: [] }),
      );
    };
    this.mirrors.push(mirror);
    if (!this.isMirrorStale) void this.reloadMirror();
  }

  #passes(each: Instruction): boolean {
    const { revision = 0, version = 0 } = this.stored.get(each.key) ?? {};
    if (each.op === 'ASSERT') return each.val === (this.stored.get(each.key)?.value ?? null);
    if (each.op === 'ASSERT_REVISION') return each.revision === revision;
    if (each.op === 'ASSERT_VERSION') return each.version === version;
    return each.op !== 'ASSERT_RANGE' || this.read(rangeOfBounds(each)).length === each.count;
  }

  #writesOf(each: Instruction): { key: string; value: string | null }[] {
    if (each.op === 'SET' || each.op === 'OWN') return [{ key: each.key, value: each.val }];
    if (each.op !== 'DELETE_PREFIX') return [];
    return this.read(rangeOfPrefix(each.key)).map(({ key }) => ({ key, value: null }));
  }
}

/** Delays the next `count` calls of a fake until the returned function is called. */
export function hold(fake: Mock, count = 1): () => Promise<void> {
  const original = fake.getMockImplementation() ?? expect.unreachable();
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => (release = resolve));
  for (let call = 0; call < count; call += 1)
    fake.mockImplementationOnce((...given: unknown[]) => released.then(() => original(...given) as unknown));
  return () => {
    release();
    return settle();
  };
}

/** Makes the next read report that the member's session owns the keys. */
export function ownNextRead(data: FakeData): void {
  data.items.mockImplementationOnce((of) =>
    Promise.resolve(data.read(of).map((item) => ({ ...item, isOwn: true }))),
  );
}
