import { writeFile } from 'node:fs/promises';
import { Option } from 'commander';
import type { HistoryProblem, ParsedHistory, ValidHistory } from '../../instruments/check/history/history.ts';
import { checkFile, type CheckedFile, type FileVerdict } from '../../instruments/check/check-file.ts';
import { describeOperation } from '../../instruments/check/describe.ts';
import { explanationOf } from '../../instruments/check/explain.ts';
import { foreignOperation, MODELS, type ModelName } from '../../instruments/check/history/models.ts';
import { parseInitial } from '../../instruments/check/formats/initial-value.ts';
import { HistoryReader } from '../../instruments/check/formats/read-history.ts';
import { renderHtml } from '../../instruments/check/visualize.ts';
import { messageOf } from '../../core/common/error-text.ts';
import { plural } from '../../shared/text/plural.ts';
import { oneLine } from '../../shared/text/printable.mjs';
import { duration, oneOf, parse } from '../common/flags.ts';
import { print, printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';
import { ProgressLine } from './output.ts';
import { readChunks } from './read-text.ts';
import { exitStatusOf, toolCommand, UsageError } from './usage.ts';

const DESCRIPTION = `Checks whether client histories are linearizable. See ${HOME.doc('testing/checker.md')}.`;

const NOTES = `Histories: a process may keep its name after an info, and a read without a result is an info. Duplicate fields and
responses that contradict their call are rejected. Times and integers are compared exactly, however long they are.
In Jepsen's format, :time and :index are optional, events can be tagged records or inside one vector or list, and an
:ok of a :cas may have :applied false. In JSON, its keywords are strings and nil is null, and the first event decides
the format. EDN counts as Porcupine's if it has only :get, :put and :append, with strings as values.

With --json, "hint" suggests an initial value, "limit" says whether time or memory ran out, and "isFirst" is false
if an earlier violation may exist.

Exit status: 0 all histories are linearizable; 1 one is not; 2 bad usage, or a file cannot be read,
is ambiguous or has no successful operation; 3 a verdict is unknown; 130 interrupted.
With several files, 2 takes precedence over 1, and 1 over 3.`;

const COMMAND = toolCommand('check', DESCRIPTION, NOTES)
  .argument(
    '<history...>',
    'a file of events: JSON lines, one JSON array, or the EDN of Jepsen, Knossos and Porcupine, also saved as JSON; "-" is standard input',
  )
  .option(
    '--model <name>',
    'kv (all operations), register (get, put) or cas-register (get, put, cas); each key is a separate register',
    oneOf(Object.keys(MODELS) as ModelName[]),
    'kv',
  )
  .option(
    '--initial <value>',
    `the value of every key before the first operation, such as nil, 0 or '""' (default: nil, a missing key; "" in Porcupine's key-value histories)`,
  )
  .addOption(
    new Option(
      '--time-limit <time>',
      'the limit per history, such as 500ms, 30s or 2m; if it is reached, the verdict is unknown',
    )
      .argParser(duration(1, 86_400_000))
      .default(30_000, '30s'),
  )
  .option('--html <file>', 'write a page that shows the verdicts, and up to 2,000 operations per key')
  .option('--json', `print one JSON object per file instead of text${HOME.aboutJson}`);

const SUPPORTED_FORMATS = `The supported formats are JSON Lines, a JSON array, and the EDN of Jepsen, Knossos and Porcupine
for registers and key-value stores. See ${HOME.doc('testing/checker.md')}.`;

// SIGINT has no handler on purpose. A handler would have to wait for the search, which never yields. The system ends
// the process at once, and shells report status 130.
process.exitCode = await exitStatusOf('check', main);

interface Options {
  readonly model: ModelName;
  readonly timeLimitMs: number;
  readonly initial: string | undefined;
}

interface Judged extends FileVerdict {
  readonly file: string;
  readonly ms: number;
  /** No operation succeeded, so the verdict says nothing about the system. */
  readonly isTrivial: boolean;
  readonly ignored: readonly string[] | undefined;
}

async function main(): Promise<number> {
  const { model, timeLimit, initial, html, json } = parse(COMMAND).opts();
  const judged: Judged[] = [];
  let isUnreadable = false;
  for (const file of COMMAND.args) {
    const one = await judge(file, { model, timeLimitMs: timeLimit, initial });
    if (one === null) isUnreadable = true;
    else {
      judged.push(one);
      print(json ? asJson(one) : asText(one));
    }
  }
  if (html !== undefined && !(await writeHtml(html, judged))) isUnreadable = true;
  if (isUnreadable || judged.some(({ isTrivial }) => isTrivial)) return 2;
  const verdicts = judged.map(({ result }) => result.verdict);
  if (verdicts.includes('not linearizable')) return 1;
  return verdicts.includes('unknown') ? 3 : 0;
}

async function judge(file: string, options: Options): Promise<Judged | null> {
  const { model } = options;
  const reader = new HistoryReader();
  let history: ParsedHistory;
  try {
    history = await read(file, reader);
  } catch (error) {
    printError(`${file}: cannot be read: ${messageOf(error)}`);
    return null;
  }
  if (!history.ok) {
    report(file, history);
    if (!reader.hasEvents) printError(SUPPORTED_FORMATS);
    return null;
  }
  if (history.operations.length === 0) {
    printError(`${file}: the history contains no operations`);
    return null;
  }
  const foreign = foreignOperation(MODELS[model], history.operations);
  if (foreign !== null) {
    printError(`${file}:${foreign.line}: the model ${model} has no ${foreign.f}`);
    return null;
  }
  const isTrivial = !history.operations.some(({ outcome }) => outcome === 'ok');
  if (isTrivial)
    printError(`${file}: no operation succeeded, so the history is trivially linearizable and tests nothing`);
  const began = performance.now();
  const checked = check(file, history, options);
  if (!checked.ok) {
    report(file, checked);
    return null;
  }
  return { ...checked, file, ms: Math.round(performance.now() - began), ignored: history.ignored, isTrivial };
}

function report(file: string, { line, column, reason }: HistoryProblem): void {
  printError(oneLine(`${file}:${line}:${column}: ${reason}`));
}

async function read(file: string, reader: HistoryReader): Promise<ParsedHistory> {
  const progress = new ProgressLine();
  let characters = 0;
  try {
    for await (const piece of readChunks(file)) {
      if (!reader.add(piece)) break;
      characters += piece.length;
      progress.show(`${file}: ${(characters / 1e6).toFixed(1)} million characters read`);
    }
    return reader.finish();
  } finally {
    progress.clear();
  }
}

function initialOf(argument: string | undefined, { notation }: ValidHistory): string | null | undefined {
  try {
    return argument === undefined ? undefined : parseInitial(argument, notation);
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

function check(file: string, history: ValidHistory, { timeLimitMs, initial }: Options): CheckedFile {
  const progress = new ProgressLine();
  const began = performance.now();
  // Show progress whenever the search reads the clock. A timer would not fire, because the search never yields.
  const now = (): number => {
    const time = performance.now();
    const spent = `${Math.floor((time - began) / 1000)} s of at most ${timeLimitMs / 1000} s`;
    progress.show(`${file}: checking ${plural(history.operations.length, 'operation')}, ${spent}`);
    return time;
  };
  const result = checkFile(history, { timeLimitMs, now }, initialOf(initial, history));
  progress.clear();
  return result;
}

function asText({ file, result, ms, chosen, hint, ignored }: Judged): string {
  const lines = [`${file}: ${result.verdict} (${plural(result.operations, 'operation')}, ${ms} ms)`];
  if (chosen !== undefined) lines.push(`  ${chosen}`);
  if (hint !== undefined) lines.push(`  ${hint}`);
  if (ignored !== undefined) lines.push(`  ignored fields: ${ignored.join(', ')}`);
  return [...lines, ...explanationOf(result)].map(oneLine).join('\n');
}

function asJson({ file, result, ms, chosen, hint, ignored }: Judged): string {
  const keys = result.keys.map(({ key, title, verdict, limit, operations, linearization, failure }) => ({
    key,
    title,
    verdict,
    limit,
    operations: operations.length,
    linearization: linearization?.map(({ id }) => id) ?? null,
    failure:
      failure === null
        ? null
        : {
            line: failure.error.line,
            process: failure.error.process,
            operation: describeOperation(failure.error, key),
            isFirst: failure.isFirst,
            prefix: failure.prefix.map(({ id }) => id),
            longest: failure.longest.map((order) => order.map(({ id }) => id)),
          },
  }));
  return JSON.stringify({
    file,
    verdict: result.verdict,
    operations: result.operations,
    ms,
    chosen,
    hint,
    ignored,
    keys,
  });
}

async function writeHtml(file: string, judged: readonly Judged[]): Promise<boolean> {
  try {
    await writeFile(file, renderHtml(judged));
    return true;
  } catch (error) {
    printError(`${file}: cannot be written: ${messageOf(error)}`);
    return false;
  }
}
