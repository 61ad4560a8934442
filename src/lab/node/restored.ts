import type { Instruction, ValueInstruction } from '../../core/kv/instruction.ts';
import { OPS } from '../../core/kv/ops.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Raft } from '../../core/raft/state.ts';
import { LOOKED_BACK, entriesAfter } from './brief-entries.ts';
import type { Restored, Content, Copy, KnownContent } from './contract.ts';
import { ignoredAmong } from './ignored-entries.ts';
import { describeEntry } from './log-view.ts';
import { shortenValue } from './shorten.ts';
import { copyOf, lastWriteOf, newerWrite } from './last-write.ts';

export interface ContentAnswer {
  readonly content: Content;
  readonly copy: Copy | undefined;
}

/**
 * The log content that a node adds to its report. `copy` is the node's value for the key of the newest write that
 * either the node or the page knows.
 */
export function contentOf(raft: Raft, values: KeyValueMachine, known: KnownContent): ContentAnswer {
  const lastWrite = lastWriteOf(raft, values);
  return {
    content: { entries: entriesAfter(raft, values, known.logEnd), lastWrite },
    copy: copyOf(values, newerWrite(lastWrite, known.lastWrite)),
  };
}

type Values = Pick<KeyValueMachine, 'get'>;

/**
 * Describes what a node has read from its disk. It applies the entries after its stored commit index only once a leader
 * confirms them, so its state machine alone would look as if they were lost.
 */
export class RestoredDisk {
  readonly #entries: number;
  readonly #lastTerm: number | null;
  /** Cached because pages poll several times a second, and computing the result decodes entries. */
  #cached: { readonly question: string; readonly unapplied: Restored['unapplied'] } | null = null;

  /** Must be constructed when the node starts, so that it captures the state loaded from disk. */
  constructor(
    private readonly raft: Raft,
    private readonly registers: number,
  ) {
    this.#entries = raft.disk.durableIndex;
    this.#lastTerm = raft.log.termAt(this.#entries) ?? null;
  }

  /**
   * Describes the restored state. Returns undefined if the disk was empty, a leader has replaced the restored entries,
   * or the node has since applied a newer write.
   */
  describe(values: Values, { content, copy }: ContentAnswer): Restored | undefined {
    const { log, appliedIndex } = this.raft;
    const entries = this.#entries;
    const isOutdated = Math.min(appliedIndex, content.lastWrite?.index ?? 0) > entries;
    if (entries === 0 || isOutdated || log.termAt(entries) !== this.#lastTerm) return undefined;
    const restored = { entries, registers: this.registers };
    if (copy === undefined || appliedIndex >= entries) return restored;
    const question = `${appliedIndex} ${copy.key}`;
    if (this.#cached?.question !== question)
      this.#cached = { question, unapplied: lastChange(this.#unapplied(), values, copy.key) };
    return { ...restored, unapplied: this.#cached.unapplied };
  }

  #unapplied(): LogEntry[] {
    const { log, appliedIndex } = this.raft;
    const entries = log.range(Math.max(log.firstIndex, appliedIndex - LOOKED_BACK), this.#entries);
    const ignored = ignoredAmong(entries);
    return entries.filter((entry) => entry.index > appliedIndex && !ignored.has(entry));
  }
}

/**
 * Finds the last change to `wanted` by simulating SET and ASSERT, without changing any state. Any other instruction
 * makes the values unknown.
 */
function lastChange(entries: readonly LogEntry[], values: Values, wanted: string): Restored['unapplied'] {
  const written = new Map<string, string | null>();
  let isExact = true;
  let last: Restored['unapplied'];
  for (const { index, kind, data } of entries.map(describeEntry)) {
    if (kind !== 'transaction' || !Array.isArray(data)) continue;
    const instructions = data as Instruction[];
    if (instructions.every(isPlain) && (isExact || instructions.every(({ op }) => op === 'SET'))) {
      const read = (key: string): string | null =>
        written.has(key) ? (written.get(key) ?? null) : values.get(key);
      for (const [key, value] of writesOf(instructions, read)) {
        written.set(key, value);
        if (key === wanted) last = { index, value: shortenValue(value) };
      }
    } else {
      isExact = false;
      if (
        instructions.some(({ op, key }) =>
          OPS[op].target === 'prefix' ? wanted.startsWith(key) : key === wanted,
        )
      )
        last = { index };
    }
  }
  return last;
}

function isPlain(instruction: Instruction): instruction is ValueInstruction {
  return instruction.op === 'SET' || instruction.op === 'ASSERT';
}

/** Returns an empty map if a condition fails. */
function writesOf(
  instructions: readonly ValueInstruction[],
  read: Values['get'],
): Map<string, string | null> {
  const writes = new Map<string, string | null>();
  for (const { op, key, val } of instructions) {
    if (op === 'SET') writes.set(key, val);
    else if ((writes.has(key) ? writes.get(key) : read(key)) !== val) return new Map();
  }
  return writes;
}
