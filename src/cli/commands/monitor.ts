import { statSync } from 'node:fs';
import { messageOf } from '../../core/common/error-text.ts';
import { TRACE_FORMATS, traceFormat } from '../../instruments/trace/merging/formats.ts';
import { oneLine, printable } from '../../shared/text/printable.mjs';
import { oneOf, parse } from '../common/flags.ts';
import { print, printError } from '../common/print.mjs';
import { HOME } from './home/checkout.ts';
import type { ToolAssets } from './home/home.ts';
import { mergeFiles, type MergeOutput, type MonitorReport } from './merge-files.ts';
import { describeReport } from './monitor-report.ts';
import { AtomicFile, ProgressLine } from './output.ts';
import { findTraceFiles } from './trace-files.ts';
import { CORRECTED_EVENTS, TraceHtmlPage } from './trace-page.ts';
import { exitStatusOf, toolCommand, UsageError } from './usage.ts';

const FORMATS = [...TRACE_FORMATS, 'html'] as const;
type Format = (typeof FORMATS)[number];

const DESCRIPTION = `Merges the recorded events of a cluster's nodes into one trace. It orders them by causality, then by time, and corrects the differences between the nodes' clocks. It reports missing and damaged events, and the Raft invariants that the trace violates. See ${HOME.doc('testing/traces.md')}.`;

const NOTES = `Formats:
  text    one line per event, with the nodes' log messages in between
  jsonl   one JSON line per event
  shiviz  for ShiViz, with its default expression
  html    a page with the space-time diagram of the last 100,000 events

With --output the report goes to standard output, otherwise to standard error. Its last line is the verdict.
A terminal gets the merged trace only with --format. A pipe or a file always gets it.

Exit status: 0 the trace shows no violated invariant; 1 it shows one; 2 bad usage; 130 interrupted.
Missing and damaged events do not change the exit status.`;

const COMMAND = toolCommand('monitor', DESCRIPTION, NOTES)
  .argument(
    '[dir]',
    `the directory with each node's NAME.trace.jsonl and optional NAME.log (default: logs); ${HOME.command('client')} and ${HOME.command('sim', '--record DIR')} write such files; traces that the page has exported as jsonl are read too`,
  )
  .option('--log-dir <dir>', 'another way to name the directory')
  .option('--output <file>', 'the file for the merged trace (default: standard output)')
  .option('--format <name>', 'one of the formats below (default: text)', oneOf(FORMATS))
  .option('--json', 'print the report as one JSON object; needs --output');

interface Options {
  readonly directory: string;
  /** The output file, or null for standard output. */
  readonly output: string | null;
  readonly format: Format;
  readonly json: boolean;
  /** True if the merged trace is only checked, and not written. */
  readonly isReportOnly: boolean;
}

const HOW_TO_SEE_EVENTS = 'To see the events, add --format text, or --format html --output trace.html.';

let isInterrupted = false;

/** Runs the command with the arguments of this process, and sets its exit code. */
export async function runMonitor(assets: ToolAssets): Promise<void> {
  process.once('SIGINT', () => {
    isInterrupted = true;
  });
  process.exitCode = await exitStatusOf('monitor', () => main(assets));
}

async function main(assets: ToolAssets): Promise<number> {
  const command = parse(COMMAND);
  const { logDir, output = null, format, json = false } = command.opts();
  const [given] = command.processedArgs;
  if (given !== undefined && logDir !== undefined)
    throw new UsageError('Name the directory as an argument or with --log-dir, but not both');
  const directory = given ?? logDir ?? 'logs';
  if (json && output === null) throw new UsageError('--json requires --output');
  // On a terminal, print only the report by default, because thousands of events would bury it.
  const isReportOnly = output === null && format === undefined && process.stdout.isTTY;
  return monitor({ directory, output, format: format ?? 'text', json, isReportOnly }, assets);
}

async function monitor(options: Options, assets: ToolAssets): Promise<number> {
  const { directory, output, format, isReportOnly } = options;
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`There is no directory ${directory}`);
  const files = findTraceFiles(directory, output);
  for (const line of files.skipped) printError(oneLine(line));
  if (files.traces.length === 0)
    throw new UsageError(
      `${directory} has no NAME.trace.jsonl or exported trace; create traces with ${HOME.command('client')}, or export them from the page as jsonl`,
    );
  const target = output === null ? null : openOutput(output);
  const write = (text: string): void => {
    if (isReportOnly) return;
    if (target === null) process.stdout.write(text);
    else target.write(text);
  };
  const page = format === 'html' ? new TraceHtmlPage() : null;
  const progress = new ProgressLine();
  const report = await mergeFiles(files, outputOf(format), {
    write: (text) => {
      if (page === null) write(printable(text));
      else page.add(text);
    },
    onProgress: (text) => progress.show(text),
    isInterrupted: () => isInterrupted,
  });
  if (report === null) {
    progress.clear();
    target?.discard();
    return 130;
  }
  if (page !== null) write(page.finish(describeReport(report), await assets.timeline()));
  progress.clear();
  target?.finish();
  tell(report, options);
  return report.verdicts.some(({ verdict }) => verdict === 'violated') ? 1 : 0;
}

function openOutput(file: string): AtomicFile {
  try {
    return new AtomicFile(file);
  } catch (error) {
    throw new UsageError(`--output: ${file} cannot be written: ${messageOf(error)}`);
  }
}

function outputOf(format: Format): MergeOutput {
  return {
    withMessages: format === 'text',
    format: (names) => (format === 'html' ? CORRECTED_EVENTS : traceFormat(format, names)),
  };
}

function tell(report: MonitorReport, { output, json, isReportOnly }: Options): void {
  if (json) print(JSON.stringify(report));
  else if (output !== null) print(describeReport(report, [`Merged trace: ${output}`]));
  else printError(describeReport(report, isReportOnly ? [HOW_TO_SEE_EVENTS] : []));
}
