import type { RegisterEffect, RegisterInput, RegisterOptions } from '../../../core/abd/interface.ts';
import type { Registers } from '../../../core/abd/registers.ts';
import { DecodeError, Reader, Writer } from '../../../core/common/bytes.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { imageWithoutLog } from '../../../core/raft/image.ts';
import type { Effect, Input } from '../../../core/raft/interface.ts';
import type { Raft } from '../../../core/raft/state.ts';
import { addEffects, EFFECT_CODES } from './effect-digest.ts';
import { hexOf, TraceHash } from '../events/hash.ts';
import { toJson } from './plain.ts';
import { readInput, writeInput } from './step-codec.ts';

/** The version of the files that `npm run replay` reads. Each file consists of JSON lines. */
export const RECORDING_VERSION = 10;

export interface RecordingHeader {
  readonly type: 'recording';
  readonly version: number;
  readonly node: MemberId;
  readonly name: string | null;
  /** The options of the node's quorum registers, or null if it has none. */
  readonly registerOptions: RegisterOptions | null;
}

/** One step of a core: the inputs of a turn, and a summary of its effects. */
export interface RecordedStep {
  readonly type: 'step';
  readonly core: 'raft' | 'abd';
  /** Milliseconds since 1970. */
  readonly time: number;
  /** The `seq` of the latest trace event after this step, or 0 if tracing is disabled. */
  readonly seq: number;
  readonly inputs: readonly unknown[];
  /** The type of each effect. The effects' contents are stored only as a hash, in `digest`. */
  readonly effects: readonly string[];
  readonly digest: string;
}

/** Marks the point at which a core's recording was paused, because its inputs arrived too fast. */
export interface RecordedIdle {
  readonly type: 'rest';
  readonly core: 'raft' | 'abd';
  /** Milliseconds since 1970. */
  readonly since: number;
}

/** A copy of a core's state. `image` returns it as plain data, and `bytes` estimates its size. */
interface State {
  readonly image: () => unknown;
  readonly bytes: number;
}

/** A part of a recording that can be replayed on its own: an initial state and the steps that followed it. */
interface Segment {
  /** Milliseconds since 1970. */
  readonly begunAt: number;
  readonly state: State;
  readonly steps: Writer;
  inputs: number;
}

/** The state of a paused recording, which only counts inputs to measure their rate. */
interface Rest {
  /** The start of the pause, in milliseconds since 1970. */
  readonly since: number;
  /**
   * The start of the current measurement of the input rate, in milliseconds since 1970. `inputs` counts the inputs
   * since then.
   */
  readonly begunAt: number;
  inputs: number;
  /** Recording resumes once there are at most this many inputs per `REST_MS`. */
  readonly mostInputs: number;
}

type AnyEffect = Effect | RegisterEffect;

const EFFECT_TYPES = new Map(Object.entries(EFFECT_CODES).map(([type, code]) => [code, type]));

/**
 * The number of segments into which the memory limit is divided. It is small, because each segment's initial state
 * keeps data alive that the node itself has released.
 */
const SEGMENTS = 2;
/** The recording pauses if inputs arrive so fast that they would fill its memory limit in less than this time. */
const MIN_HELD_MS = 10_000;
/** The shortest pause of the recording, and the interval at which the input rate is measured during a pause. */
const REST_MS = 5000;

/**
 * Records the inputs of one core in bounded memory: the newest replace the oldest. Steps are kept as bytes, because
 * objects would dominate the cost of garbage collection. Under high load, the recording pauses.
 */
class CoreRecording {
  #segments: Segment[];
  #rest: Rest | null = null;
  readonly #hash = new TraceHash();

  constructor(
    private readonly core: 'raft' | 'abd',
    private readonly state: () => State,
    private readonly maxBytes: number,
    time: number,
  ) {
    this.#segments = [this.#begin(time)];
  }

  /** Records a step that has just run. `time` is in milliseconds since 1970. */
  add(
    time: number,
    seq: number,
    inputs: readonly (Input | RegisterInput)[],
    effects: readonly AnyEffect[],
  ): void {
    const room = this.maxBytes / SEGMENTS;
    if (
      inputs.some((input) => snapshotBytes(input) > room) ||
      effects.some((effect) => restoredBytes(effect) > room)
    ) {
      this.#startAnew(time);
      return;
    }
    if (this.#rest !== null) {
      this.#onRest(this.#rest, time, inputs.length);
      return;
    }
    const newest = this.#segments.at(-1);
    if (newest === undefined) return;
    const { steps } = newest;
    steps.integer(Math.round(time * 1000));
    steps.integer(seq);
    steps.integer(inputs.length);
    inputs.forEach((input) => writeInput(steps, input));
    newest.inputs += inputs.length;
    steps.integer(effects.length);
    effects.forEach(({ type }) => steps.byte(EFFECT_CODES[type]));
    this.#hash.clear();
    addEffects(this.#hash, effects);
    steps.word(this.#hash.high);
    steps.word(this.#hash.low);
    const full = this.maxBytes / SEGMENTS;
    if (steps.length >= full || (steps.length >= full / 2 && isCompacting(effects))) this.#turn(time, newest);
  }

  *lines(): Generator<string> {
    const { core } = this;
    yield toJson({ type: 'state', core, state: this.#segments[0]?.state.image() });
    for (const { steps } of this.#segments)
      for (const step of stepsIn(new Reader(steps.finish()), core)) yield toJson(step);
    if (this.#rest === null) return;
    const rest: RecordedIdle = { type: 'rest', core, since: this.#rest.since };
    yield toJson(rest);
  }

  /**
   * Starts a new segment, and drops old ones that exceed the memory limit. If the last segment filled too quickly, it
   * pauses the recording instead.
   */
  #turn(time: number, { begunAt, steps, inputs }: Segment): void {
    if (steps.length * MIN_HELD_MS > this.maxBytes * (time - begunAt)) {
      const mostBytes = (this.maxBytes * REST_MS) / MIN_HELD_MS;
      this.#rest = { since: time, begunAt: time, inputs: 0, mostInputs: (mostBytes * inputs) / steps.length };
      return;
    }
    let total = this.#segments.reduce((sum, one) => sum + one.steps.length + one.state.bytes, 0);
    let spare: Writer | undefined;
    while (total > this.maxBytes && this.#segments.length > 1) {
      const oldest = this.#segments.shift();
      total -= (oldest?.steps.length ?? 0) + (oldest?.state.bytes ?? 0);
      spare = oldest?.steps;
    }
    this.#segments.push(this.#begin(time, spare));
  }

  #onRest(rest: Rest, time: number, inputs: number): void {
    rest.inputs += inputs;
    if (time - rest.begunAt < REST_MS) return;
    // Compare rates rather than counts. This runs only when an input arrives, so the measurement may have lasted much
    // longer than `REST_MS`.
    if (rest.inputs * REST_MS > rest.mostInputs * (time - rest.begunAt)) {
      this.#rest = { ...rest, begunAt: time, inputs: 0 };
      return;
    }
    this.#startAnew(time);
  }

  /**
   * Drops all segments, and restarts the recording from the current state. This happens after a pause, and after a
   * large snapshot, when the old segments would keep the previous snapshot or log in memory.
   */
  #startAnew(time: number): void {
    this.#rest = null;
    // The current step need not be recorded, because the new segment's initial state already includes it.
    this.#segments = [this.#begin(time, this.#segments[0]?.steps)];
  }

  /** Starts a segment. Pass a dropped segment's buffer as `steps` to reuse it, which reduces garbage collection. */
  #begin(time: number, steps = new Writer()): Segment {
    steps.clear();
    return { begunAt: time, state: this.state(), steps, inputs: 0 };
  }
}

function snapshotBytes(input: Input | RegisterInput): number {
  switch (input.type) {
    case 'snapshotTaken':
      return input.data.length;
    case 'snapshotStaged':
      return input.bytes;
    default:
      return 0;
  }
}

function restoredBytes(effect: AnyEffect): number {
  return effect.type === 'restore' ? effect.snapshot.metadata.bytes : 0;
}

/** Whether this step compacts the log. That is a good time to copy the state, because the log is short. */
function isCompacting(effects: readonly AnyEffect[]): boolean {
  return effects.some(
    (effect) => effect.type === 'persist' && 'compactTo' in effect && effect.compactTo !== null,
  );
}

function* stepsIn(reader: Reader, core: RecordedStep['core']): Generator<RecordedStep> {
  while (!reader.isAtEnd) {
    const time = reader.integer() / 1000;
    const seq = reader.integer();
    const inputs = Array.from({ length: reader.integer() }, () => readInput(reader));
    const effects = Array.from({ length: reader.integer() }, () => effectType(reader.byte()));
    const digest = hexOf(reader.word(), reader.word());
    yield { type: 'step', core, time, seq, inputs, effects, digest };
  }
}

function effectType(code: number): string {
  const type = EFFECT_TYPES.get(code);
  if (type === undefined) throw new DecodeError(`there is no effect ${code}`);
  return type;
}

/** Records the inputs of a node's two cores, Raft and the quorum registers (`abd`), so that they can be replayed. */
export class Recording {
  readonly #raft: CoreRecording;
  readonly #abd: CoreRecording | null;

  constructor(
    private readonly raft: Raft,
    private readonly registers: Registers | null,
    maxBytes: number,
    time: number,
  ) {
    // The cores share `trace.inputBytes` evenly, so Raft gets only half even if the registers are unused.
    this.#raft = new CoreRecording('raft', () => ofRaft(raft), maxBytes / 2, time);
    this.#abd = registers && new CoreRecording('abd', () => ofRegisters(registers), maxBytes / 2, time);
  }

  onRaftStep(inputs: readonly Input[], effects: readonly Effect[], time: number, seq: number): void {
    this.#raft.add(time, seq, inputs, effects);
  }

  onRegisterStep(
    inputs: readonly RegisterInput[],
    effects: readonly RegisterEffect[],
    time: number,
    seq: number,
  ): void {
    this.#abd?.add(time, seq, inputs, effects);
  }

  /**
   * The recording as JSON lines: a header, then the state and the steps of each core. If a core's recording is
   * paused, a last line says so.
   */
  export(name: string | null): string {
    const header: RecordingHeader = {
      type: 'recording',
      version: RECORDING_VERSION,
      node: this.raft.id,
      name,
      registerOptions: this.registers?.options ?? null,
    };
    return [toJson(header), ...this.#raft.lines(), ...(this.#abd?.lines() ?? []), ''].join('\n');
  }
}

/** Copies the Raft state. The log is packed into bytes, to avoid retaining thousands of entry objects. */
function ofRaft(raft: Raft): State {
  const rest = imageWithoutLog(raft);
  const log = raft.log.copy();
  log.pack(raft.commitIndex, Number.POSITIVE_INFINITY);
  const bytes = log.bytesAfter(log.firstIndex - 1) + (raft.snapshot?.data?.length ?? 0);
  return { image: () => ({ ...rest, log: log.image() }), bytes };
}

function ofRegisters(registers: Registers): State {
  const image = registers.image();
  const bytes = image.held.reduce((sum, { key, value }) => sum + 64 + key.length + (value?.length ?? 0), 0);
  return { image: () => image, bytes };
}
