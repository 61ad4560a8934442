import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { MemberId } from '../../core/common/ids.ts';
import type { TraceEvent } from '../../trace/events/event.ts';
import { indexOfInvalid, INVALID_REASON } from '../../text/decode.ts';
import { jsonError } from '../../text/json.ts';
import { parseEvent } from '../../trace/events/lines.ts';
import { readLines } from './read-text.ts';

const MESSAGE = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z) (\S+) (.*)$/;

/** Whether a file starts like a node's text log. */
export function isNodeLog(file: string): boolean {
  const [, , , text = ''] = MESSAGE.exec(beginOf(file)) ?? [];
  return text.startsWith(`${basename(file, '.log')}: `) || text.startsWith('tabraft: ');
}

/** The first line of a file. Empty if the file cannot be read. */
function beginOf(file: string): string {
  try {
    for (const { line } of readLines(file)) return line;
  } catch {
    // It is a directory, or this user may not read it.
  }
  return '';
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

export function findTraceFiles(directory: string): TraceFiles {
  const files = readdirSync(directory).sort();
  const withEnd = (end: string): string[] =>
    files.filter((file) => file.endsWith(end)).map((file) => join(directory, file));
  return { traces: withEnd('.trace.jsonl'), logs: withEnd('.log') };
}

/** Reads the events of a file in order: those of all nodes, or of one. Only a part of the file is in memory. */
export function* readEvents(
  file: string,
  node: MemberId | null,
  onDamaged: OnDamaged = () => undefined,
): Generator<TraceEvent> {
  // Lines that do not contain the node's id need no parsing.
  const mark = node === null ? null : `"node":${JSON.stringify(node)}`;
  for (const { line, number } of readLines(file)) {
    if (line === '' || (mark !== null && !line.includes(mark))) continue;
    const parsed = parseEvent(line);
    // JSON.parse would accept the `INVALID` marker inside a string.
    if (!parsed.ok || indexOfInvalid(line) !== -1)
      onDamaged({ file, line: number, reason: problemOf(line, parsed.ok ? INVALID_REASON : parsed.reason) });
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
    const invalid = indexOfInvalid(line);
    if (invalid !== -1) {
      onDamaged({ file, line: number, reason: `column ${invalid + 1}: ${INVALID_REASON}` });
      continue;
    }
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
