import { base64 } from '@scure/base';
import * as v from 'valibot';
import type { TraceEvent } from '../../../instruments/trace/events/event.ts';
import { isEvidence } from '../../../instruments/trace/events/evidence.ts';
import { parseTrace, problemOfEvent } from '../../../instruments/trace/events/lines.ts';
import { BLOCK_VERSION, isReadable, readBlock } from '../../../instruments/trace/log/block.ts';
import type { TracePage, TracePager } from '../../../instruments/trace/log/pages.ts';
import type { TraceChunk } from '../../../instruments/trace/log/store.ts';
import { entriesFilter, outlineFilter } from '../../../instruments/trace/story/outline.ts';

const RequestSchema = v.union([
  v.strictTuple([v.literal('evidence')]),
  v.strictTuple([v.literal('outline'), v.nullable(v.number()), v.nullable(v.number())]),
  v.strictTuple([v.literal('entries'), v.number(), v.number()]),
  v.strictTuple([v.literal('blocks'), v.literal(BLOCK_VERSION)]),
  v.strictTuple([]),
]);

/**
 * The extra arguments of `trace.page` between tabs. A tab that does not know a request answers with all events as JSON
 * lines, so a reader must accept those too.
 */
export type PageRequest = Readonly<v.InferOutput<typeof RequestSchema>>;

/** Requests all events in their stored form, which has about a tenth of the size of JSON lines. */
export const BLOCKS: PageRequest = ['blocks', BLOCK_VERSION];

/** `blocks` are in base64. The first one may begin with events that the reader already has. */
export type AnyPage = TracePage | (Omit<TracePage, 'lines'> & { blocks: string[] });

export function parseRequest(given: readonly unknown[]): PageRequest {
  return v.parse(v.fallback(RequestSchema, []), given);
}

/** Answers a request with the events in `chunks` whose `seq` is greater than `after`. */
export function pageOf(
  pager: TracePager,
  chunks: readonly TraceChunk[],
  after: number,
  request: PageRequest,
): AnyPage {
  switch (request[0]) {
    case undefined:
      return pager.page(chunks, after);
    case 'evidence':
      return pager.page(chunks, after, isEvidence);
    case 'outline':
      return pager.page(chunks, after, outlineFilter(request[1], request[2]));
    case 'entries':
      return pager.page(chunks, after, entriesFilter(request[1], request[2]));
    case 'blocks': {
      const blocks = chunks.flatMap(({ bytes }) => (isReadable(bytes) ? base64.encode(bytes) : []));
      return { blocks, next: chunks.at(-1)?.last ?? null };
    }
  }
}

/** Returns the page's valid events. Throws if a block is malformed. */
export function eventsIn(page: AnyPage): TraceEvent[] {
  if ('lines' in page) return parseTrace(page.lines).events;
  return page.blocks
    .flatMap((block) => readBlock(base64.decode(block)))
    .filter((event) => problemOfEvent(event) === null);
}
