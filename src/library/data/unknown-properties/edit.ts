import type { Instruction } from '../../../core/kv/instruction.ts';
import { checkValue, checkWrite } from '../../../shared/base/text-checks.ts';
import { prefixOf, validate } from '../../../tab/api/schemas.ts';
import type { Change } from '../../../tab/api/types.ts';
import { check } from '../../../tab/data/calls/call-options.ts';
import type { ReadableData } from '../../../tab/data/reads/readable-data.ts';
import { instanceWarner, instructionsOfChange } from '../../../tab/data/writes/instructions.ts';
import { bundleOf } from './bundles.ts';
import { additionsIn } from './carry.ts';
import { isMarked, type Bundle, type ReadObject, type ReadValue, type WrittenValue } from './history.ts';
import { Marks } from './marks.ts';
import { partsOf } from './parts.ts';
import { ReadBacks, type Arrivals } from './read-backs.ts';
import { readValueOf } from './read-value.ts';
import { encodeWith } from './restore.ts';
import { inputsOf } from './schema-inputs.ts';
import { WARNINGS, type Warn } from './warnings.ts';
import { writtenObjectsOf } from './written-value.ts';

type Write = Instruction & { readonly val: string | null };
type Put = Instruction & { readonly val: string };

/**
 * Tracks the values that one transaction or update reads and writes. A schema strips properties that it does not know,
 * such as those added by a newer version of the app, and this class restores them in the writes. It only records a
 * history while the callback runs, because any later change can turn a copy into a move, or a move into a copy.
 */
export class Edit<V> {
  readonly #marks = new Marks((members) => this.#bundle(members));
  readonly #reads: ReadValue[] = [];
  /** The writes that are final or were read back, and the bundles' writes. */
  readonly #writes = new Set<WrittenValue>();
  readonly #bundles: Bundle[] = [];
  readonly #changed = new Set<string>();
  readonly #readBacks = new ReadBacks(this.#changed);
  /** The record of each instruction. It is missing if nothing needed tracking at the time. */
  readonly #records = new WeakMap<Write, WrittenValue>();
  /** The values read so far, by the key if they are stored, or else by the callback's own write. */
  readonly #values = new Map<string | Write, { readonly text: string; readonly value: ReadValue }>();
  readonly #lastReads = new Map<string, ReadValue>();
  #hasLossyRead = false;
  #time = 0;

  /** `instructions` receives the instruction for each changed key. */
  constructor(
    private readonly data: ReadableData<V>,
    private readonly instructions: Map<string, Write>,
  ) {}

  /** Returns a new copy of the value for the callback. `own` is the key's instruction at the start of the read. */
  read(key: string, given: string, own?: Write): V {
    const write = own && this.#records.get(own);
    const arrivals: Arrivals = write === undefined ? new Map() : this.#readBacks.arrivalsIn(write);
    const text = write === undefined ? given : this.#withArrivals(write, given, arrivals);
    const parsed = this.data.decode(key, text);
    if (write === undefined && prefixOf(this.data.schemas, key) === undefined) return parsed;
    let read = this.#values.get(own ?? key);
    if (read?.text !== text) {
      const isLate = this.instructions.get(key) !== own;
      read = { text, value: readValueOf(this.data, { key, write, isLate }, text, parsed, arrivals) };
      this.#values.set(own ?? key, read);
      this.#reads.push(read.value);
      this.#hasLossyRead ||= read.value.isLossy;
      if (write !== undefined) {
        write.readAt = Math.min(write.readAt, this.#time + 1);
        this.#writes.add(write);
      }
    }
    if (read.value.fate !== 'deleted') this.#lastReads.set(key, read.value);
    return this.#marks.attach(parsed, read.value) as V;
  }

  put(key: string, given: unknown, options?: { readonly ephemeral?: boolean }): void {
    const { data } = this;
    if (this.#marks.isEmpty && !this.#hasLossyRead) {
      this.#change(key, { put: key, value: given as V, ...options }, 'overwritten');
      return;
    }
    const { value, origins } = this.#marks.detach(given);
    const instruction = this.#change(key, { put: key, value: value as V, ...options }, 'overwritten') as Put;
    const root = data.deps.codec.decode(instruction.val);
    const parts = partsOf(root);
    const inputs = inputsOf(parts, value, () => validate(data.schemas ?? {}, key, value));
    // If the callback deleted this key first, objects from its old value count as new, because deleting and rewriting
    // is how apps drop unknown properties.
    const originsOf = (input: unknown): ReadObject[] =>
      (origins.get(input) ?? []).filter(({ owner }) => owner.key !== key || owner.fate !== 'deleted');
    const traced = new Set<unknown>(inputs.values());
    for (const input of origins.keys())
      if (!traced.has(input) && originsOf(input).some(isMarked)) this.#warn(key, 'dropped');
    const prefix = prefixOf(data.schemas, key);
    const write: WrittenValue = {
      key,
      prefix,
      time: this.#time,
      root,
      objects: [],
      state: 'final',
      readAt: Infinity,
    };
    for (const object of writtenObjectsOf(write, parts, inputs, originsOf, this.#lastReads.get(key)))
      write.objects.push(object);
    this.#readBacks.count(write, 1);
    this.#records.set(instruction, write);
    this.#writes.add(write);
  }

  delete(key: string): void {
    this.#change(key, { delete: key }, 'deleted');
    this.#lastReads.delete(key);
  }

  /**
   * Restores the unknown properties after the callback has returned `result`, and warns of those that it cannot keep.
   * Returns `result` without tracking symbols. Throws `invalid` if a value then exceeds the size limit.
   */
  finish<T>(result: T): T {
    if (this.#marks.isEmpty && !this.#hasLossyRead) return result;
    const { limits } = this.data.deps.config;
    const writes = [...this.#writes].sort((a, b) => a.time - b.time);
    const history = { reads: this.#reads, writes, bundles: this.#bundles, changed: this.#changed };
    for (const [{ key, root }, additions] of additionsIn(history, this.#warn, this.#checkNames)) {
      if (additions.length === 0) continue;
      const { text, isComplete } = encodeWith(this.data, key, root as V, additions);
      const restored = { ...(this.instructions.get(key) as Put), val: text };
      check(checkWrite([restored], limits));
      if (!isComplete) this.#warn(key, 'dropped');
      this.instructions.set(key, restored);
    }
    return this.#marks.clear(result);
  }

  /** Returns the text of `write` with the properties that have moved into it, because its schema may know them. */
  #withArrivals(write: WrittenValue, text: string, arrivals: Arrivals): string {
    const additions = write.objects.flatMap((object) =>
      [...(arrivals.get(object)?.values() ?? [])].map((property) => ({ ...property, target: object.part })),
    );
    for (const arrived of arrivals.values()) this.#checkNames([...arrived.keys()]);
    const moved = additions.filter(({ home }) => home.owner.prefix !== write.prefix);
    return moved.length === 0 ? text : encodeWith(this.data, write.key, write.root as V, moved).text;
  }

  #change(key: string, change: Change<V>, fate: ReadValue['fate']): Write {
    const { data } = this;
    const { codec, config } = data.deps;
    const warn = instanceWarner(data);
    const [instruction] = instructionsOfChange(change, codec, config.limits, data.schemas, warn) as [Write];
    const last = this.instructions.get(key);
    const overwritten = last && this.#records.get(last);
    if (overwritten !== undefined) {
      overwritten.state = 'overwritten';
      this.#readBacks.count(overwritten, -1);
      if (overwritten.readAt === Infinity) this.#writes.delete(overwritten);
    }
    this.instructions.set(key, instruction);
    this.#time += 1;
    this.#changed.add(key);
    const former = this.#lastReads.get(key);
    if (former !== undefined) former.fate = fate;
    return instruction;
  }

  #bundle(members: readonly ReadObject[]): Bundle {
    this.#time += 1;
    const bundle = bundleOf(members, this.#time);
    this.#checkNames([...bundle.arrived.keys()]);
    this.#readBacks.addBundle(bundle);
    this.#bundles.push(bundle);
    this.#writes.add(bundle.written.owner);
    return bundle;
  }

  /** Throws if an object has collected more properties than a value can hold, which bounds the work. */
  readonly #checkNames = (names: readonly string[]): void =>
    check(
      checkValue(names.length === 0 ? '' : JSON.stringify(names), this.data.deps.config.limits.valueBytes),
    );

  readonly #warn: Warn = (key, warning) => this.data.warnOnce(key, WARNINGS[warning], `The key is "${key}".`);
}
