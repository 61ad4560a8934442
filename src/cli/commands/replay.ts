import { InvalidArgumentError, Option } from 'commander';
import { messageOf } from '../../core/common/error-text.ts';
import { jsonError } from '../../shared/text/json.ts';
import { LineSplitter } from '../../shared/text/lines.ts';
import { countOf, runOf, RUN_LENGTH } from '../../instruments/trace/events/event.ts';
import { toJson } from '../../instruments/trace/recording/plain.ts';
import type { RecordedIdle } from '../../instruments/trace/recording/recording.ts';
import {
  parseRecording,
  Replay,
  type ParsedRecording,
  type ReplayedStep,
} from '../../instruments/trace/recording/replay.ts';
import { describeState, describeStep } from '../../instruments/trace/recording/replay-text.ts';
import { plural } from '../../shared/text/plural.ts';
import { shellWord } from '../../shared/text/shell.mjs';
import { parse } from '../common/flags.ts';
import { print } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';
import { ProgressLine } from './output.ts';
import { readWhole } from './read-text.ts';
import { exitStatusOf, toolCommand, UsageError } from './usage.ts';

const DESCRIPTION = `Feeds the recorded inputs of a node's cores to the cores again, and compares the effects of every step with the recorded ones. See ${HOME.doc('testing/traces.md')}.`;

const NOTES = `Exit status: 0 all effects are the same; 1 some differ, or a file is not a recording; 2 a file cannot be
read, or bad usage; 130 interrupted.`;

const COMMAND = toolCommand('replay', DESCRIPTION, NOTES)
  .argument(
    '<recording...>',
    `a file that ${HOME.command('client')} writes to logs, that ${HOME.command('sim', '--record DIR')} writes to DIR, or that tabraft.trace.recording() returns in the page's console`,
  )
  .option(
    '--until <step|run:count>',
    "stop after this step, or after the step of this event in the monitor's output, and print the node's state there; needs exactly one recording",
    readUntil,
  )
  .addOption(new Option('--steps', 'print the inputs and effects of every step').conflicts('json'))
  .option('--json', 'print one JSON object per file; with --until, it includes the whole state');

let isInterrupted = false;
process.once('SIGINT', () => {
  isInterrupted = true;
});

process.exitCode = await exitStatusOf('replay', main);

/** Where to stop: after a step number, or after the first step that ends at or beyond the event `seq`. */
type Until = { readonly step: number } | { readonly seq: number };

interface Outcome {
  readonly file: string;
  readonly node: string;
  readonly steps: number;
  readonly inputs: number;
  readonly effects: number;
  /** The numbers of the steps whose effects differ from the recorded ones. */
  readonly others: number[];
  /** The step at which `--until` stopped the replay. Null: the replay reached the end. */
  readonly stoppedAt: number | null;
  /** The parts of the run that were not recorded. */
  readonly rests: readonly RecordedIdle[];
}

function main(): Promise<number> {
  const { until = null, steps = false, json = false } = parse(COMMAND).opts();
  const files = COMMAND.args;
  if (until !== null && files.length > 1) throw new UsageError('--until needs exactly one recording');
  return run(files, until, steps, json);
}

function readUntil(text: string): Until {
  const [, run, count] = /^(\d{1,6}):(\d{1,10})$/.exec(text) ?? [];
  if (run !== undefined && count !== undefined) return { seq: Number(run) * RUN_LENGTH + Number(count) };
  if (/^\d{1,10}$/.test(text) && Number(text) > 0) return { step: Number(text) };
  throw new InvalidArgumentError('Expected a step (12) or an event (3:1042).');
}

async function run(
  files: readonly string[],
  until: Until | null,
  steps: boolean,
  json: boolean,
): Promise<number> {
  let status = 0;
  for (const file of files) {
    const text = read(file);
    const parsed = parseRecording(text);
    if (!parsed.ok) throw new Error(`${file}:${problemOf(text, parsed)}`);
    const replay = begin(file, parsed.recording);
    const outcome = await replayAll(file, parsed.recording, replay, until, steps);
    if (isInterrupted) return 130;
    if (outcome.others.length > 0) status = 1;
    report(outcome, replay, json);
  }
  return status;
}

function read(file: string): string {
  try {
    return readWhole(file);
  } catch (error) {
    throw new UsageError(`${file}: cannot be read: ${messageOf(error)}`);
  }
}

/** Describes a parse error with its line number, and with its column if the line is not valid JSON. */
function problemOf(
  text: string,
  { line, reason }: { readonly line: number; readonly reason: string },
): string {
  const content = new LineSplitter().split(text, true)[line - 1] ?? '';
  const error = content === '' ? null : jsonError(content, { line, column: 1 });
  return error === null
    ? `${line}: ${reason}`
    : `${line}:${error.place.column}: it is not JSON: ${error.reason}. Is it a recording?`;
}

/** Creates the replay. This also validates the recorded state, which parsing does not check. */
function begin(file: string, recording: ParsedRecording): Replay {
  try {
    return new Replay(recording);
  } catch (error) {
    throw new Error(`${file}: its state is invalid: ${messageOf(error)}. Is it a recording?`, {
      cause: error,
    });
  }
}

async function replayAll(
  file: string,
  { header, rests }: ParsedRecording,
  replay: Replay,
  until: Until | null,
  isTold: boolean,
): Promise<Outcome> {
  const progress = new ProgressLine();
  const others: number[] = [];
  const counts = { steps: 0, inputs: 0, effects: 0 };
  let stoppedAt: number | null = null;
  for (let step = replay.next(); step !== null; step = replay.next()) {
    counts.steps += 1;
    counts.inputs += step.recorded.inputs.length;
    counts.effects += step.effects.length;
    if (!step.isSame) others.push(step.number);
    if (isTold) print(`${headOf(step)}\n${describeStep(step, replay.nameOf)}`);
    if (isReached(step, until)) {
      stoppedAt = step.number;
      break;
    }
    if (step.number % 1000 !== 0) continue;
    progress.show(`${file}: step ${step.number} of ${replay.total}`);
    await new Promise(setImmediate);
    if (isInterrupted) break;
  }
  progress.clear();
  if (until !== null && stoppedAt === null && !isInterrupted)
    throw new Error(`${file} ends before --until: it has ${plural(replay.total, 'step')}.`);
  return { file, node: header.name ?? header.node, ...counts, others, stoppedAt, rests };
}

function isReached({ number, recorded }: ReplayedStep, until: Until | null): boolean {
  if (until === null) return false;
  return 'step' in until ? number === until.step : recorded.seq >= until.seq;
}

function headOf({ number, recorded, isSame }: ReplayedStep): string {
  const { core, time, seq } = recorded;
  const event = seq === 0 ? '' : `, event ${runOf(seq)}:${countOf(seq)}`;
  const verdict = isSame ? '' : '  EFFECTS DIFFER FROM THE RECORDING';
  return `step ${number}  ${new Date(time).toISOString()}  ${core}${event}${verdict}`;
}

function report(outcome: Outcome, replay: Replay, json: boolean): void {
  const { file, node, steps, inputs, effects, others, stoppedAt, rests } = outcome;
  if (json) {
    print(toJson(stoppedAt === null ? outcome : { ...outcome, state: replay.state() }));
    return;
  }
  const what = `${plural(steps, 'step')}, ${plural(inputs, 'input')}, ${plural(effects, 'effect')}`;
  if (others.length === 0) print(`${file} (${node}): ${what}: the same as recorded`);
  else {
    const first = others.slice(0, 10).join(', ');
    print(
      `${file} (${node}): ${what}: DIFFERENT from the recording in ${plural(others.length, 'step')} (${first} …)`,
    );
    print(`  to see the first: ${HOME.command('replay', `${shellWord(file)} --until ${others[0]}`)}`);
  }
  if (stoppedAt !== null) {
    print(describeState(replay.state(), replay.nameOf));
    return;
  }
  for (const { core, since } of rests)
    print(
      `  ${core} recording paused at ${new Date(since).toISOString()}: the buffer could not hold ten seconds of input`,
    );
}
