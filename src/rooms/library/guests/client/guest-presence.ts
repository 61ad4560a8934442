import { checkKey, checkValue } from '../../../../shared/base/text-checks.ts';
import { ClusterError, invalid } from '../../../../tab/api/cluster-error.ts';
import type { LiveView, Presence } from '../../../../tab/api/types.ts';
import { check } from '../../../../tab/data/calls/call-options.ts';
import { EntryWriter } from '../../data/presence/entry-writer.ts';
import { createPresenceView } from '../../data/views/live.ts';
import type { Write } from '../../data/transactions/write-overlay.ts';
import { instructionsOfChange } from '../../../../tab/data/writes/instructions.ts';
import { MAX_NAME_BYTES } from '../../contract/invitation-terms.ts';
import { MAX_PRESENCE_BYTES, PRESENCE_INTERVAL_MS } from '../protocol/messages.ts';
import type { GuestData } from './guest-data.ts';

/** The state that the holders of a presence share, from the first `presence(name)` to the last `close()`. */
interface Holding<V> {
  readonly view: LiveView<V>;
  readonly presence: Presence<V>;
  holders: number;
}

/**
 * One named presence of a guest. After the last `close()`, this object is kept until its entry has been deleted. If the
 * app reopens the presence meanwhile, the object is reused, so that the deletion cannot overtake a new value.
 */
export class GuestPresence<V> {
  readonly #key: string;
  readonly #writer: EntryWriter;
  /** The state of the open presence, or null if the app does not have it open. */
  #holding: Holding<V> | null = null;
  /** The latest encoded value, or null if the guest has no entry. */
  #text: string | null = null;

  constructor(
    private readonly data: GuestData<V>,
    private readonly name: string,
    tab: string,
    /** Called when the presence has been closed by all its users and no write is pending. */
    private readonly onUnused: () => void,
  ) {
    if (checkKey(name, MAX_NAME_BYTES) !== null) throw invalid('presence: expected a name');
    this.#key = `${name}/${tab}`;
    const store = {
      write: () => this.#write(),
      // Retry only if the cluster is full. A lost connection needs no retry here, because the request is resent to the
      // next member. If the guest was closed, suppress the error so that `set` resolves, as it does in a member.
      judgeFailure: (error: unknown) => ({
        isReported: data.failure?.code !== 'closed',
        isRepeated: isFull(error),
      }),
      isMissing: () => this.#isMissing,
      isStopped: () => false,
      onIdle: () => this.#reportIfUnused(),
    };
    this.#writer = new EntryWriter(data.deps.platform.clock, store, PRESENCE_INTERVAL_MS);
  }

  hold(): Presence<V> {
    this.#holding ??= this.#open();
    this.#holding.holders += 1;
    return this.#holding.presence;
  }

  /** Rewrites the entry through the new member, because the previous member deletes the entry that it owns. */
  async writeAgain(): Promise<void> {
    if (this.#text !== null) await this.#writer.write();
  }

  #open(): Holding<V> {
    const view = createPresenceView(this.data, this.name);
    const set = async (value: unknown): Promise<void> => {
      if (holding.holders <= 0) throw invalid('This presence was closed.');
      await this.#set(value as V | null);
    };
    const close = (): void => this.#release(holding);
    const holding: Holding<V> = { view, presence: { ...view, key: this.#key, set, close }, holders: 0 };
    view.subscribe(() => this.#writer.resume());
    return holding;
  }

  #release(holding: Holding<V>): void {
    holding.holders -= 1;
    if (holding.holders !== 0) return;
    this.#holding = null;
    holding.view.close();
    // Ignore errors. If the guest has ended, its member deletes the entry anyway.
    if (this.#text !== null) this.#set(null).catch(() => undefined);
    else this.#reportIfUnused();
  }

  #reportIfUnused(): void {
    if (this.#holding === null && !this.#writer.isWriting) this.onUnused();
  }

  get #isMissing(): boolean {
    if (this.#holding === null || this.#text === null) return false;
    const { loaded, entries } = this.#holding.view.getSnapshot();
    return loaded && !entries.some(({ key }) => key === this.#key);
  }

  #set(value: V | null): Promise<void> {
    this.#text = value === null ? null : this.#encode(value);
    return this.#writer.write().finally(this.data.waits.begin('cluster'));
  }

  /** Encodes a value. Throws if it is too long, or if the codec or a schema rejects it. */
  #encode(value: V): string | null {
    const { codec, config } = this.data.deps;
    const [write] = instructionsOfChange({ put: this.#key, value }, codec, config.limits, this.data.schemas);
    const text = (write as Write).val;
    check(checkValue(text, MAX_PRESENCE_BYTES));
    return text;
  }

  async #write(): Promise<void> {
    const { data, name } = this;
    const text = this.#text;
    try {
      const { revision = 0 } = await data.request({ type: 'presence', name, text }, null);
      await data.untilShown([{ key: this.#key }], revision);
    } catch (error) {
      // Forget the rejected value so that it is not rewritten, unless a newer value has already replaced it.
      if (this.#text === text && !isFull(error)) this.#text = null;
      throw error;
    }
  }
}

/** Whether a write failed because the cluster is full. Such writes are retried, since space may be freed. */
function isFull(error: unknown): boolean {
  return error instanceof ClusterError && error.code === 'too-large';
}
