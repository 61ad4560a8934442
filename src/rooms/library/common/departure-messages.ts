import * as v from 'valibot';
import { DEPARTURE_INTENTS } from '../../../core/session/voting.ts';
import { Id, MAX_PAGES } from '../../../tab/mesh/messages/messages.ts';
import type { PageMesh } from '../../../tab/supervisor/platform.ts';
import type { LogView } from './votes.ts';

/** The maximum number of bytes of replica state in one message. */
export const COPY_CHUNK_BYTES = 192 * 1024;

const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const Members = v.pipe(v.array(Id), v.maxLength(MAX_PAGES));
const Voter = v.object({
  id: Id,
  name: v.pipe(v.string(), v.maxLength(64)),
  isKeeper: v.optional(v.boolean()),
});
const Ballot = v.pipe(
  v.array(v.pipe(v.array(Voter), v.maxLength(MAX_PAGES), v.readonly())),
  v.maxLength(4),
  v.readonly(),
);
const Secret = v.pipe(v.string(), v.regex(/^[A-Za-z0-9_-]{22}$/));
const LOG_END = { lastTerm: Count, lastIndex: Count };
const Base = v.nullish(v.object({ ...LOG_END, checksum: v.optional(Count, 0) }), null);
/** The maximum number of predecessors in a `lineage` message. */
const MAX_LISTED = 16;
const StoredPredecessors = v.array(v.object({ secret: Secret, base: Base, until: Count }));
/**
 * The cause of a fork:
 *
 * - `started-anew`: a tab created a successor, but the old room or a second successor is also in use.
 * - `copied-browser`: a browser's storage was copied, or reverted to an earlier state.
 * - `restored-backup`: a backup was restored while the original room was still in use.
 * - `unknown`: a tab of another release reported the fork without a cause that this release recognizes.
 */
export type ForkKind = 'started-anew' | 'copied-browser' | 'restored-backup' | 'unknown';
const KINDS: readonly ForkKind[] = ['started-anew', 'copied-browser', 'restored-backup'];
/** Unrecognized kinds are parsed as `unknown`, because a later release may add more. */
const Kind = v.pipe(v.string(), v.transform(toForkKind));
const Text = v.pipe(v.string(), v.maxLength(64));
const CONTENT = { digest: Text, lastWrite: Count };
/**
 * Summarizes the data on one side of a fork, to decide which side should join the other. If a side omits it, as 1.0.0
 * can, only generations are compared (the number of `startAnew()` calls that led to each side).
 */
const Fingerprint = v.optional(
  v.object({
    ...CONTENT,
    leaders: v.pipe(v.array(v.object({ term: Count, run: Count, lastIndex: Count })), v.readonly()),
    bases: v.pipe(v.array(v.object({ ...CONTENT, id: Text })), v.readonly()),
  }),
);
const MemberLog = v.object({ ...LOG_END, ballot: Ballot, member: Id });

/** The messages that an app's pages exchange about tabs joining and leaving. */
const DepartureSchema = v.variant('type', [
  /**
   * Announces that the sender runs `member`. It is sent on each new connection and after each change. `log` is included
   * while the sender has no quorum. `lastVoters` is included if a member that has left had a newer log than the sender.
   * Despite its type name, this message is unrelated to the public `presence` feature.
   */
  v.object({
    type: v.literal('presence'),
    member: Id,
    presence: v.object({
      wish: v.picklist(DEPARTURE_INTENTS),
      ageMs: Count,
      stored: Members,
      closed: Members,
      isKeeper: v.optional(v.boolean()),
    }),
    log: v.nullish(v.object({ ...LOG_END, ballot: Ballot }), null),
    lastVoters: v.optional(MemberLog),
  }),
  /**
   * Reports that `page` has stopped running `member`, and has aborted the locks held under `lease`. The sender is
   * either that page or another page in the same browser.
   */
  v.object({ type: v.literal('goodbye'), page: Id, member: Id, lease: v.nullable(Count) }),
  /** Asks for the receiver's last log position and quorum state, before the sender creates a successor. */
  v.object({ type: v.literal('survey') }),
  /** The response to a survey. `isAhead` is true if the sender is also running `startAnew` and takes priority. */
  v.object({
    type: v.literal('survivor'),
    ...LOG_END,
    hasQuorum: v.boolean(),
    isAhead: v.boolean(),
  }),
  /**
   * Requests a chunk of the receiver's state. At offset 0, the receiver captures its state anew. If `isLog` is true, it
   * sends all its stored data, including the log (`logCopy`).
   */
  v.object({ type: v.literal('copy-request'), offset: Count, isLog: v.optional(v.boolean()) }),
  /**
   * The response to `copy-request`. `text` is the chunk in base64url. `bytes` is the size of the whole state, or 0 if
   * the sender has nothing to send.
   */
  v.object({
    type: v.literal('copy-part'),
    index: Count,
    term: Count,
    timeMs: Count,
    lastWrite: v.optional(Count),
    /** True if the sender's log is empty. `bytes: 0` does not prove that, because its node may not have responded. */
    isEmpty: v.optional(v.boolean()),
    bytes: Count,
    offset: Count,
    text: v.pipe(v.string(), v.maxLength(2 * COPY_CHUNK_BYTES)),
  }),
  /**
   * Announces a successor by its `secret`. `base` identifies the replica from which it was created. `isLive` is true if
   * the sender is a member of the successor and has a quorum, and false if it is only forwarding the news.
   */
  v.object({
    type: v.literal('successor'),
    secret: Secret,
    base: Base,
    isLive: v.optional(v.boolean(), false),
    /** Sent only with `isLive`. */
    generation: v.optional(Count),
    fingerprint: Fingerprint,
  }),
  /** Reports a fork: the sender's cluster, `from`, is related to the receiver's and also has a quorum. */
  v.object({
    type: v.literal('fork'),
    from: v.object({ secret: Secret, generation: Count, fingerprint: Fingerprint }),
  }),
  /**
   * The sender's stored record of forks and predecessors (`Lineage`), and the fork that it currently sees (`Forks`).
   */
  v.object({
    type: v.literal('lineage'),
    record: v.object({ stamp: Count, kind: Kind, leftMs: Count }),
    predecessors: v.pipe(
      v.array(v.object({ secret: Secret, base: Base, leftMs: Count })),
      v.maxLength(MAX_LISTED),
    ),
    /**
     * The other side of a fork. `cluster` is set only if that side has announced a different secret. `prevails` is true
     * if this side should join it.
     */
    otherSide: v.nullable(
      v.object({
        kind: Kind,
        cluster: v.nullable(v.object({ secret: Secret, base: Base })),
        prevails: v.boolean(),
      }),
    ),
    weight: v.pipe(v.string(), v.maxLength(200)),
  }),
]);
export type DepartureMessage = v.InferOutput<typeof DepartureSchema>;
export type MessageOf<T extends DepartureMessage['type']> = Extract<DepartureMessage, { type: T }>;

const TYPES: readonly unknown[] = DepartureSchema.options.map(({ entries }) => entries.type.literal);

/**
 * Parses a message from another page. Returns `unknown` for an unrecognized type, which may come from a later release,
 * and `damaged` if a field is invalid.
 */
export function parseDeparture(value: object): DepartureMessage | 'unknown' | 'damaged' {
  if (!('type' in value) || !TYPES.includes(value.type)) return 'unknown';
  const result = v.safeParse(DepartureSchema, value, { abortEarly: true });
  return result.success ? result.output : 'damaged';
}

/** Parses JSON from Web Storage. Returns null if it is missing or invalid. */
function parseHint<T>(json: string | null, parse: (value: unknown) => T): T | null {
  try {
    return json === null ? null : parse(JSON.parse(json));
  } catch {
    return null;
  }
}

export function toForkKind(text: string): ForkKind {
  return KINDS.find((kind) => kind === text) ?? 'unknown';
}

export function parseLogView(json: string | null): LogView | null {
  return parseHint(json, (value) => v.parse(MemberLog, value));
}

export function parsePredecessors(json: string | null): v.InferOutput<typeof StoredPredecessors> {
  return parseHint(json, (value) => v.parse(StoredPredecessors, value)) ?? [];
}

/** Sends a message to one page. Returns false if the page is disconnected, or its greeting has not arrived. */
export function tell(mesh: PageMesh, page: string, message: DepartureMessage): boolean {
  return mesh.hasGreeted(page) && mesh.send(page, message);
}

/** Sends a message to all connected pages that have greeted, and returns their ids. */
export function tellAll(mesh: PageMesh, message: DepartureMessage): string[] {
  return mesh.connectedPages().filter((page) => tell(mesh, page, message));
}
