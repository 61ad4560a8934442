import { sleep } from '../../../base/clock.ts';
import { checkKey, checkValue } from '../../../base/text-checks.ts';
import { MAX_NAME_BYTES } from '../../topics/channels.ts';
import { invalid } from '../../api/cluster-error.ts';
import { check } from '../../data/calls/call-options.ts';
import { instructionsOfChange } from '../../data/writes/instructions.ts';
import type { Write } from '../../data/transactions/layer.ts';
import { createLiveView } from '../../data/reads/live.ts';
import type { LiveView, Presence } from '../../api/types.ts';
import { MAX_PRESENCE_BYTES } from '../protocol/messages.ts';
import type { GuestData } from './guest-data.ts';

/** A guest writes its entry at most this often. */
const PAUSE_MS = 100;

/** One presence of a guest. One write is in flight at a time, and it has the newest value. It may be held again after its close. */
export class GuestPresence<V> {
  readonly #key: string;
  #held: { readonly view: LiveView<V>; readonly presence: Presence<V>; holders: number } | null = null;
  #text: string | null = null;
  #isDirty = false;
  #isWriting = false;
  /** The calls of `set` that no write has taken yet. */
  readonly #waiting: { readonly resolve: () => void; readonly reject: (error: unknown) => void }[] = [];

  constructor(
    private readonly data: GuestData<V>,
    private readonly name: string,
    tab: string,
    /** Called when nobody holds the presence, and nothing is left to write. */
    private readonly onUnused: () => void,
  ) {
    if (checkKey(name, MAX_NAME_BYTES) !== null) throw invalid('presence: expected a name');
    this.#key = `${name}/${tab}`;
  }

  hold(): Presence<V> {
    this.#held ??= this.#open();
    this.#held.holders += 1;
    return this.#held.presence;
  }

  /** The last member removes its entry, so the next one has to own it. */
  async writeAgain(): Promise<void> {
    if (this.#text !== null) await this.#writeSoon();
  }

  #open(): { view: LiveView<V>; presence: Presence<V>; holders: number } {
    const view = createLiveView(this.data, { prefix: `${this.name}/` });
    const set = async (value: unknown): Promise<void> => {
      if (held.holders <= 0) throw invalid('This presence was closed.');
      await this.#set(value as V | null);
    };
    const close = (): void => {
      if ((held.holders -= 1) !== 0) return;
      this.#held = null;
      view.close();
      if (this.#text !== null) this.#set(null).catch(() => undefined);
      else if (!this.#isWriting) this.onUnused();
    };
    const held = { view, presence: { ...view, key: this.#key, set, close }, holders: 0 };
    view.subscribe(() => {
      if (this.#isMissing && !this.#isWriting) void this.#write();
    });
    return held;
  }

  get #isMissing(): boolean {
    const { loaded, entries } = this.#held?.view.getSnapshot() ?? {};
    return this.#text !== null && loaded === true && entries?.some(({ key }) => key === this.#key) === false;
  }

  #set(value: V | null): Promise<void> {
    const { data } = this;
    const { codec, config, schemas } = data.deps;
    const change = value === null ? { delete: this.#key } : { put: this.#key, value };
    const { val } = instructionsOfChange(change, codec, config.limits, schemas)[0] as Write;
    check(checkValue(val, MAX_PRESENCE_BYTES));
    // A value that the view would leave out throws here.
    if (val !== null) data.decode(this.#key, val);
    this.#text = val;
    return this.#writeSoon().finally(data.waits.begin('cluster'));
  }

  #writeSoon(): Promise<void> {
    this.#isDirty = true;
    return new Promise<void>((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      if (!this.#isWriting) void this.#write();
    });
  }

  async #write(): Promise<void> {
    const { data, name } = this;
    this.#isWriting = true;
    do {
      const served = this.#waiting.splice(0);
      const text = this.#text;
      const pause = sleep(data.deps.platform.clock, PAUSE_MS);
      this.#isDirty = false;
      try {
        const { revision = 0 } = await data.call({ type: 'presence', name, text }, null);
        await data.untilShown([this.#key], revision);
        for (const { resolve } of served) resolve();
        await pause;
        this.#isDirty ||= this.#isMissing;
      } catch (error) {
        if (this.#text === text) this.#text = null;
        // As in a member, `set` resolves when the cluster closes.
        for (const call of served) {
          if (data.failure?.code === 'closed') call.resolve();
          else call.reject(error);
        }
      }
    } while (this.#isDirty);
    this.#isWriting = false;
    if (this.#held === null) this.onUnused();
  }
}
