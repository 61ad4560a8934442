import * as v from 'valibot';
import type { RegisterEffect, RegisterInput } from '../../../core/abd/interface.ts';
import { Registers, type RegistersImage } from '../../../core/abd/registers.ts';
import { REGISTER_RULES } from '../../../core/abd/rules.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { allMembers } from '../../../core/raft/configuration.ts';
import { raftOf, raftImage, type RaftImage } from '../../../core/raft/image.ts';
import type { Effect, Input } from '../../../core/raft/interface.ts';
import { step } from '../../../core/raft/raft.ts';
import { RULES, type Rules } from '../../../core/raft/rules.ts';
import { configurationInForce, type Raft } from '../../../core/raft/state.ts';
import { effectDigest } from './effect-digest.ts';
import { fromJson } from './plain.ts';
import {
  RECORDING_VERSION,
  type RecordedIdle,
  type RecordedStep,
  type RecordingHeader,
} from './recording.ts';

/** The content of a file that `Recording.export` wrote. The steps of each core are in order. */
export interface ParsedRecording {
  readonly header: RecordingHeader;
  readonly raft: RaftImage;
  /** The initial state of the quorum registers, or null if the node has none. */
  readonly registers: RegistersImage | null;
  readonly steps: readonly RecordedStep[];
  readonly rests: readonly RecordedIdle[];
}

export type ParseOutcome =
  | { readonly ok: true; readonly recording: ParsedRecording }
  /** `line` is counted from 1. */
  | { readonly ok: false; readonly line: number; readonly reason: string };

const Core = v.picklist(['raft', 'abd'], 'it names no core, raft or abd');
const Held = v.record(v.string(), v.unknown());

const LineSchema = v.variant(
  'type',
  [
    v.object({
      type: v.literal('recording'),
      version: v.literal(
        RECORDING_VERSION,
        `only recordings of version ${RECORDING_VERSION} can be replayed here; replay others with the release that made them`,
      ),
      node: v.string(),
      name: v.nullable(v.string()),
      registerOptions: v.nullable(Held),
    }),
    v.object({ type: v.literal('state'), core: Core, state: Held }),
    v.object({
      type: v.literal('step'),
      core: Core,
      time: v.number(),
      seq: v.number(),
      inputs: v.array(Held),
      effects: v.array(v.string()),
      digest: v.string(),
    }),
    v.object({ type: v.literal('rest'), core: Core, since: v.number() }),
  ],
  'it is not a line of a recording: header, state, step or rest',
);

const LINE_END = /\r\n|\r|\n/;

/**
 * Parses a recording, and validates only its structure. Invalid states or inputs are not detected until they are
 * replayed.
 */
export function parseRecording(text: string): ParseOutcome {
  let header: RecordingHeader | null = null;
  const states = new Map<RecordedStep['core'], unknown>();
  const steps: RecordedStep[] = [];
  const rests: RecordedIdle[] = [];
  const lines = text.split(LINE_END);
  for (const [at, line] of lines.entries()) {
    if (line === '') continue;
    const reject = (reason: string): ParseOutcome => ({ ok: false, line: at + 1, reason });
    const parsed = v.safeParse(LineSchema, jsonOf(line));
    if (!parsed.success) return reject(parsed.issues[0].message);
    const { output } = parsed;
    if ((header === null) !== (output.type === 'recording'))
      return reject('a recording must have one header, on its first line');
    if (output.type === 'recording') header = output as unknown as RecordingHeader;
    else if (output.type === 'state') states.set(output.core, output.state);
    else if (output.type === 'step') steps.push(output);
    else rests.push(output);
  }
  const raft = states.get('raft');
  const registers = states.get('abd') ?? null;
  const isWhole = raft !== undefined && (registers === null) === (header?.registerOptions === null);
  if (header === null || !isWhole)
    return { ok: false, line: lines.length, reason: 'it ends before it has the states of its cores' };
  return { ok: true, recording: { header, raft, registers, steps, rests } as unknown as ParsedRecording };
}

function jsonOf(line: string): unknown {
  try {
    return fromJson(line);
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** The result of replaying one step. `isSame` is true if its effects match the recorded digest. */
export interface ReplayedStep {
  /** The number of the step in the whole recording, counted from 1. */
  readonly number: number;
  readonly recorded: RecordedStep;
  readonly effects: readonly (Effect | RegisterEffect)[];
  readonly isSame: boolean;
}

/** Runs the cores of one node again with the recorded inputs. */
export class Replay {
  readonly #raft: Raft;
  readonly #registers: Registers | null;
  readonly #steps: readonly RecordedStep[];
  #done = 0;

  constructor(
    { header, raft, registers, steps }: ParsedRecording,
    rules: Rules = RULES,
    registerRules = REGISTER_RULES,
  ) {
    this.#raft = raftOf(raft, rules);
    const { registerOptions } = header;
    this.#registers =
      registers && registerOptions && Registers.restore(registerOptions, registers, registerRules);
    // Sorts the steps of both cores by time. Each core's own steps keep their order.
    this.#steps = steps
      .map((recorded, at) => ({ recorded, at }))
      .sort((a, b) => a.recorded.time - b.recorded.time || a.at - b.at)
      .map(({ recorded }) => recorded);
  }

  get total(): number {
    return this.#steps.length;
  }

  /** The member's name in the node's current configuration, or its id if the configuration does not name it. */
  readonly nameOf = (id: MemberId): string => {
    const { configuration } = configurationInForce(this.#raft);
    return allMembers(configuration).find((member) => member.id === id)?.name ?? id;
  };

  /** Replays the next step, or returns null if none is left. Errors from the core propagate to the caller. */
  next(): ReplayedStep | null {
    const recorded = this.#steps[this.#done];
    if (recorded === undefined) return null;
    this.#done += 1;
    const effects =
      recorded.core === 'raft'
        ? step(this.#raft, recorded.inputs as readonly Input[])
        : (this.#registers?.step(recorded.inputs as readonly RegisterInput[]) ?? []);
    return {
      number: this.#done,
      recorded,
      effects,
      isSame: effectDigest(effects) === recorded.digest,
    };
  }

  /** The current state of both cores. */
  state(): Pick<ParsedRecording, 'raft' | 'registers'> {
    return { raft: raftImage(this.#raft), registers: this.#registers?.image() ?? null };
  }
}
