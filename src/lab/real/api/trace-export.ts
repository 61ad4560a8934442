import { EVER, MergedTrace, type Seen } from '../../../instruments/trace/merging/export.ts';
import { inShortTasks } from '../../../node/storage/tasks.ts';
import type { Tabraft } from '../../model/api.ts';
import { BLOCKS } from '../tabs/trace-pages.ts';
import { TraceReader, type TraceDeps } from './trace-reader.ts';

const FORMATS = ['jsonl', 'shiviz', 'text'];
const SCOPES = ['node', 'cluster'];
/** Extra trace to read on each side of the span. Messages that cross its boundaries help to align the clocks. */
const MARGIN_MS = 5000;

/** Implements `tabraft.trace.export`. This module is loaded on demand. */
export async function exportTraces(
  deps: TraceDeps,
  ...[format, scope = 'node', span = EVER]: Parameters<Tabraft['trace']['export']>
): Promise<string> {
  if (!FORMATS.includes(format)) throw new TypeError(`format: expected one of ${FORMATS.join(', ')}`);
  if (!SCOPES.includes(scope)) throw new TypeError('scope: expected node or cluster');
  if (!(span.from <= span.to)) throw new TypeError('span: expected { from, to }, where from is not after to');
  const reader = new TraceReader(deps, scope, 'the export');
  const before = (memberId: string): Seen | null => deps.lastBefore(memberId, span.from - MARGIN_MS);
  // The page may not have seen an event from an idle node in the span. In that case, align the clocks with an earlier
  // event.
  const merged = new MergedTrace(deps.firstAfter(reader.reference, span.from) ?? before(reader.reference));
  const traces = await reader.read(BLOCKS, (memberId) => [
    // Include the earlier event itself, because a device's sleep is measured from the last event before it.
    before(memberId)?.seq,
    deps.firstAfter(memberId, span.to + MARGIN_MS)?.seq,
  ]);
  for (const events of traces) await inShortTasks(events, (event) => merged.add(event));
  const lines: string[] = [];
  await inShortTasks(merged.lines(format, span), (line) => lines.push(line));
  return lines.join('');
}
