import { readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { MemberId } from '../../core/common/ids.ts';
import type { TraceEvent } from '../../instruments/trace/events/event.ts';
import { UNDECODABLE } from '../../shared/text/decode.ts';
import { jsonError } from '../../shared/text/json.ts';
import { parseEvent } from '../../instruments/trace/events/lines.ts';
import { readLines } from './read-text.ts';
import { UsageError } from './usage.ts';

const MESSAGE = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z) (\S+) (.*)$/;

/** Whether a file starts like a node's text log. */
export function isNodeLog(file: string): boolean {
  const [, , , text = ''] = MESSAGE.exec(firstLinesOf(file, 1)[0] ?? '') ?? [];
  return text.startsWith(`${basename(file, '.log')}: `) || text.startsWith('tabraft: ');
}

/** Returns the first `count` lines of a file, or none if it cannot be read. */
function firstLinesOf(file: string, count: number): string[] {
  const lines: string[] = [];
  try {
    for (const { line } of readLines(file)) if (lines.push(line) === count) break;
  } catch {
    // The path is a directory, or the user lacks read permission.
  }
  return lines;
}

/** A line that cannot be parsed. `line` counts from 1. */
export interface DamagedLine {
  readonly file: string;
  readonly line: number;
  readonly reason: string;
}

type OnDamaged = (damaged: DamagedLine) => void;

/** A message from a node's text log, with all of its lines. */
export interface LogMessage {
  readonly time: number;
  readonly name: string;
  readonly text: string;
}

export interface TraceFiles {
  /** Files of events, as JSON lines. */
  readonly traces: readonly string[];
  /** Text logs of nodes. */
  readonly logs: readonly string[];
}

export interface FoundFiles extends TraceFiles {
  /** A line for each file that looks like a trace but is not read, with the reason. */
  readonly skipped: readonly string[];
}

/** The extensions under which the page, a browser or a user may save a trace as JSON Lines. */
const MAY_BE_TRACE = /\.(jsonl|ndjson|json|txt)$/i;
/** Matches the names of traces exported by the lab, which contain the export's start time. */
const EXPORT_NAME = /^trace-\d{4}-/;
/** Matches exports in the text and ShiViz formats, which are skipped because they lack fields that the checks need. */
const RENDERED_EXPORT = /^trace.*\.(text|shiviz)(\.txt)?$/i;
/** A file counts as a trace if it has an event within this many lines of its start. */
const SAMPLED_LINES = 10;

/** Finds the nodes' traces by name, and exported ones by content. `output` is the file that the monitor will write. */
export function findTraceFiles(directory: string, output: string | null): FoundFiles {
  const all = readdirSync(directory)
    .sort()
    .map((name) => join(directory, name));
  const undecodable = all.filter(isUndecodable);
  const files = all.filter((file) => !undecodable.includes(file));
  const hasNodeTraces = files.some(isOfNode);
  const traces: string[] = [];
  const skipped = undecodable.map((file) => `Skipped ${file}: ${UNDECODABLE}.`);
  for (const file of files) {
    if (isOfNode(file)) traces.push(file);
    else if (output !== null && resolve(file) === resolve(output)) continue;
    else if (RENDERED_EXPORT.test(basename(file)))
      skipped.push(`Skipped ${file}: this format cannot be checked. Export the trace as jsonl.`);
    else if (!hasEvents(file)) {
      if (/^trace.*\.jsonl$/.test(basename(file)))
        skipped.push(`Skipped ${file}: expected one trace event per line, but found none at its start.`);
    }
    // Merging the monitor's output from an earlier run with this run's traces could show false violations.
    else if (hasNodeTraces && !EXPORT_NAME.test(basename(file)))
      skipped.push(
        `Skipped ${file}: it may be from an earlier merge. To include it, rename it to NAME.trace.jsonl.`,
      );
    else traces.push(file);
  }
  const unrelated = unrelatedExports(traces);
  if (!hasNodeTraces && unrelated.length > 0)
    throw new UsageError(
      `${traces[0] ?? ''} has no node in common with ${unrelated.join(', ')}; put each cluster's traces in a separate directory`,
    );
  for (const file of unrelated)
    skipped.push(`Skipped ${file}: it has no node in common with the NAME.trace.jsonl files.`);
  return {
    traces: traces.filter((file) => !unrelated.includes(file)),
    logs: files.filter((file) => file.endsWith('.log')),
    skipped,
  };
}

/** Read as UTF-8, a file in UTF-16 has NUL characters on every line. */
function isUndecodable(file: string): boolean {
  const isInput = MAY_BE_TRACE.test(file) || file.endsWith('.log');
  return isInput && firstLinesOf(file, 1).some((line) => line.includes('\0'));
}

function isOfNode(file: string): boolean {
  return file.endsWith('.trace.jsonl');
}

/**
 * Finds the exports that no chain of shared nodes links to the nodes' traces or, without those, to the first export.
 * Merging the traces of two clusters would show false violations, such as two leaders in term 1.
 */
function unrelatedExports(traces: readonly string[]): string[] {
  const base = traces.some(isOfNode) ? traces.filter(isOfNode) : traces.slice(0, 1);
  const others = traces.filter((file) => !base.includes(file));
  if (others.length === 0) return [];
  const unrelated = new Map(others.map((file) => [file, nodesIn([file])]));
  const related = nodesIn(base);
  // The loop also visits the nodes that it adds.
  for (const node of related)
    for (const [file, nodes] of unrelated) {
      if (!nodes.has(node)) continue;
      unrelated.delete(file);
      for (const other of nodes) related.add(other);
    }
  return [...unrelated.keys()];
}

/** The nodes in the events' vector clocks: those that recorded the events, and those that they have heard of. */
function nodesIn(files: readonly string[]): Set<string> {
  const nodes = new Set<string>();
  for (const file of files)
    for (const { clock } of readEvents(file, null)) for (const node of Object.keys(clock)) nodes.add(node);
  return nodes;
}

function hasEvents(file: string): boolean {
  return MAY_BE_TRACE.test(file) && firstLinesOf(file, SAMPLED_LINES).some((line) => parseEvent(line).ok);
}

/** Reads the events of a file in order: those of all nodes, or of one. Only a part of the file is in memory. */
export function* readEvents(
  file: string,
  node: MemberId | null,
  onDamaged: OnDamaged = () => undefined,
): Generator<TraceEvent> {
  // Use a substring search to skip other nodes' lines without parsing them. Reformatted lines are still parsed.
  const mark = node === null ? null : `"node":${JSON.stringify(node)}`;
  for (const { line, number } of readLines(file)) {
    if (line.trim() === '' || (mark !== null && !line.includes(mark) && line.includes('"node":"'))) continue;
    const parsed = parseEvent(line);
    if (!parsed.ok) onDamaged({ file, line: number, reason: problemOf(line, parsed.reason) });
    else if (node === null || parsed.event.node === node) yield parsed.event;
  }
}

function problemOf(line: string, reason: string): string {
  const error = jsonError(line);
  return error === null ? reason : `it is not JSON: column ${error.place.column}: ${error.reason}`;
}

/** Reads the messages of a text log. A line without a time belongs to the message before it. */
export function* readMessages(file: string, onDamaged: OnDamaged): Generator<LogMessage> {
  const name = basename(file, '.log');
  let message: LogMessage | null = null;
  for (const { line, number } of readLines(file)) {
    const [, when = '', level, text] = MESSAGE.exec(line) ?? [];
    const time = Date.parse(when);
    if (!Number.isNaN(time)) {
      if (message !== null) yield message;
      message = { time, name, text: `${level ?? ''}: ${text ?? ''}` };
    } else if (when !== '') {
      if (message !== null) yield message;
      message = null;
      onDamaged({ file, line: number, reason: `invalid timestamp ${when}` });
    } else if (message !== null) message = continued(message, line);
    else if (line !== '')
      onDamaged({ file, line: number, reason: 'no timestamp, and no previous message to continue' });
  }
  if (message !== null) yield message;
}

function continued(message: LogMessage, line: string): LogMessage {
  return { ...message, text: `${message.text}\n${line}` };
}
