import type { MessageType } from '../../../src/core/message.ts';
import type { TraceEvent } from '../../../src/instruments/trace/events/event.ts';

const PATIENCE_MS = 30_000;
/** The messages that only a leader sends, and on its own initiative. */
const LEADERS_MESSAGES: readonly MessageType[] = ['appendRequest', 'heartbeat', 'snapshotRequest'];

/**
 * Writes one after the other until one is committed in a later term. Returns the time from the old leader's last
 * commit to the new leader's first, in milliseconds.
 */
export async function commitGap(): Promise<number> {
  let term: number | null = null;
  let last = performance.now();
  for (const deadline = last + 2 * PATIENCE_MS; last < deadline;) {
    const result = await window.tabraft.raft.put('bench-failover', 'x'.repeat(100), {
      timeoutMs: PATIENCE_MS,
    });
    if (result.outcome !== 'ok') continue; // The write was lost with its leader.
    const now = performance.now();
    if (term !== null && result.term > term) return now - last;
    ({ term } = result);
    last = now;
  }
  throw new Error('The leader was not replaced.');
}

/**
 * Reads the trace of a node that has just become the leader. Returns how long it had heard nothing from the old
 * leader when it started its election, in milliseconds.
 */
export async function drawnTimeout(): Promise<number> {
  const text = await window.tabraft.trace.export('jsonl');
  const events = text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as TraceEvent);
  const led = events.findLastIndex((event) => event.kind === 'role' && event.role === 'leader');
  const heard = events.findLastIndex(
    (event, at) => at < led && event.kind === 'receive' && LEADERS_MESSAGES.includes(event.message),
  );
  const began = events.find(
    (event, at) => at > heard && event.kind === 'role' && event.role === 'preCandidate',
  );
  const heardAt = events[heard]?.time;
  if (began === undefined || heardAt === undefined)
    throw new Error('The trace does not contain the election.');
  return began.time - heardAt;
}
