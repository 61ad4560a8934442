import type { Remote } from 'comlink';
import { messageOf } from '../../../core/common/error-text.ts';
import type { Tabraft, TracePage } from '../../model/api.ts';
import { EVER, exportTrace, type Seen } from '../../../instruments/trace/merging/export.ts';
import type { LabNodeApi } from '../../node/contract.ts';
import { NO_NODE } from '../tabs/lab-handle.ts';
import type { RemoteCallOutcome, RemoteMember } from '../tabs/remote-nodes.ts';

const PAGE_TIMEOUT_MS = 10_000;
const FORMATS = ['jsonl', 'shiviz', 'text'];
const SCOPES = ['node', 'cluster'];
/** Extra trace to read on each side of the span. Messages that cross its boundaries help to align the clocks. */
const MARGIN_MS = 5000;

export interface TraceDeps {
  /** Throws if this tab runs no node. */
  node(): Remote<LabNodeApi>;
  /** Whether the configuration enables tracing. */
  readonly isEnabled: boolean;
  /** Reads this tab's node, even if it has stopped. Resolves with null if it keeps no trace. */
  page(after: number): Promise<TracePage | null>;
  /** The member that this tab runs or can restart, or null if there is none. */
  self(): RemoteMember | null;
  members(): readonly RemoteMember[];
  /** The last event before `time` that this page has seen from a node, or null. */
  lastBefore(memberId: string, time: number): Seen | null;
  /** The first event after `time` that this page has seen from a node, or null. */
  firstAfter(memberId: string, time: number): Seen | null;
  call(
    member: RemoteMember,
    method: 'trace.page',
    args: readonly unknown[],
    timeoutMs: number,
  ): Promise<RemoteCallOutcome>;
  /** Warns the user about a problem that does not stop the export. */
  onWarning(text: string): void;
}

type PageOf = (after: number) => Promise<TracePage>;

/** Implements `tabraft.trace.export`. `ownPage` reads this tab's node. This module is loaded on demand. */
export async function exportTraces(
  deps: TraceDeps,
  ownPage: PageOf,
  ...[format, scope = 'node', span = EVER]: Parameters<Tabraft['trace']['export']>
): Promise<string> {
  if (!FORMATS.includes(format)) throw new TypeError(`format: expected one of ${FORMATS.join(', ')}`);
  if (!SCOPES.includes(scope)) throw new TypeError('scope: expected node or cluster');
  if (!(span.from <= span.to)) throw new TypeError('span: expected { from, to }, where from is not after to');
  const before = (memberId: string): Seen | null => deps.lastBefore(memberId, span.from - MARGIN_MS);
  const self = deps.self();
  const others = scope === 'node' ? [] : deps.members().filter(({ id }) => id !== self?.id);
  const sources = self === null ? others : [self, ...others];
  const [first] = sources;
  if (first === undefined) throw new Error(NO_NODE);
  // The page may not have seen an event from an idle node in the span. In that case, align the clocks with an earlier
  // event.
  const seen = deps.firstAfter(first.id, span.from) ?? before(first.id);
  const read = async (memberId: string, pageOf: PageOf): Promise<string> =>
    pagesFrom(
      // Include the earlier event itself, because a device's sleep is measured from the last event before it.
      Math.max(0, (before(memberId)?.seq ?? 0) - 1),
      deps.firstAfter(memberId, span.to + MARGIN_MS)?.seq ?? Number.POSITIVE_INFINITY,
      pageOf,
    );
  const texts = await Promise.all(
    sources.map((member) =>
      read(member.id, member === self ? ownPage : (after) => remotePage(deps, member, after)).catch(
        (error: unknown) => {
          if (sources.length === 1) throw error;
          deps.onWarning(`${member.name}’s trace is missing from the export: ${messageOf(error)}`);
          return '';
        },
      ),
    ),
  );
  return exportTrace(texts, format, span, seen);
}

/** Reads the events after sequence number `first`, up to `until` or the newest event at the time of the call. */
async function pagesFrom(first: number, until: number, pageOf: PageOf): Promise<string> {
  const pages: string[] = [];
  let end = until;
  for (let after: number | null = first; after !== null;) {
    const { lines, next, newest }: TracePage = await pageOf(after);
    pages.push(lines);
    end = Math.min(end, newest ?? end);
    after = next !== null && next >= end ? null : next;
  }
  return pages.join('');
}

async function remotePage(deps: TraceDeps, member: RemoteMember, after: number): Promise<TracePage> {
  const outcome = await deps.call(member, 'trace.page', [after], PAGE_TIMEOUT_MS);
  if (outcome.kind !== 'answered') throw new Error(outcome.reason);
  const { answer } = outcome;
  if (answer === null || !('lines' in answer)) throw new Error('the answer is not a page of a trace');
  return answer;
}
