import * as v from 'valibot';
import { DEPARTURE_INTENTS } from '../contract/room-contract.ts';
import { Id, MAX_PAGES } from '../../tab/mesh/messages/messages.ts';
import type { PageMesh } from '../../tab/supervisor/platform.ts';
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
const Base = v.nullish(v.object({ ...LOG_END, checksum: Count }), null);
/** The most predecessors that a message or a hint may have. */
const MAX_LISTED = 16;
const StoredPredecessors = v.array(v.object({ secret: Secret, base: Base, until: Count }));
/**
 * How a fork arose. `started-anew`: a tab has created a successor, and another cluster has continued too.
 * `copied-browser`: a browser's storage was copied or reverted. `restored-backup`: a backup was restored alongside its
 * original. `unknown`: a tab of another release has reported it.
 */
export type ForkKind = 'started-anew' | 'copied-browser' | 'restored-backup' | 'unknown';
const KINDS: readonly ForkKind[] = ['started-anew', 'copied-browser', 'restored-backup'];
/** Unrecognized kinds are parsed as `unknown`, because a later release may add more. */
const Kind = v.pipe(v.string(), v.transform(toForkKind));
const Text = v.pipe(v.string(), v.maxLength(64));
const CONTENT = { digest: Text, lastWrite: Count };
/**
 * Summarizes the content of one side of a fork. It is absent if a tab on that side runs 0.6.0 or older, which compares
 * only generations to decide which side joins the other.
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
   * The sender runs `member`. It sends this to each new connection, and again after each change. It adds its `log`
   * while it has no quorum, and `lastVoters` if it knows of a member that has left with a newer log. This is the tab's
   * announcement. Despite its name on the wire, it is unrelated to the public feature `presence`.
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
   * `page` has stopped running `member`, and has aborted the locks of `lease`. The page sends this itself, or another
   * page of its browser does.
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
   * Asks for a chunk of the receiver's state. Offset 0 takes a new copy. `isLog`: it asks for `NodeApi.logCopy`
   * instead.
   */
  v.object({ type: v.literal('copy-request'), offset: Count, isLog: v.optional(v.boolean()) }),
  /** `text` is base64url. `bytes` is the length of the whole state. 0: the sender has no copy. */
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
   * A tab has started anew from the copy `base`, and this is the secret of the new cluster. `isLive`: the sender is a
   * member of that cluster, and has a quorum.
   */
  v.object({
    type: v.literal('successor'),
    secret: Secret,
    base: Base,
    isLive: v.optional(v.boolean(), false),
    generation: v.optional(Count),
    fingerprint: Fingerprint,
  }),
  /**
   * Another cluster with the same history has a quorum. Its announcer names it in `from`. Members send this message
   * only to or from release 0.5.0 and older. `twin` is the other secret if both are successors. `isOver`: the report
   * has ended.
   */
  v.object({
    type: v.literal('fork'),
    isOver: v.boolean(),
    twin: v.nullable(Secret),
    from: v.optional(v.object({ secret: Secret, generation: Count, fingerprint: Fingerprint })),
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

/** `unknown`: only a later release knows the type. `damaged`: a field is invalid. */
export function parseDeparture(value: object): DepartureMessage | 'unknown' | 'damaged' {
  if (!('type' in value) || !TYPES.includes(value.type)) return 'unknown';
  const result = v.safeParse(DepartureSchema, value, { abortEarly: true });
  return result.success ? result.output : 'damaged';
}

/** Null: the JSON is missing or damaged. */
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

/** Sends a message to one page. Returns false if the page is disconnected, or its release cannot read the message. */
export function tell(mesh: PageMesh, page: string, message: DepartureMessage): boolean {
  const { type } = message;
  return (
    mesh.reads(page, type === 'fork' || type === 'lineage' ? type : 'departures') && mesh.send(page, message)
  );
}

/** Returns the pages that were told. */
export function tellAll(mesh: PageMesh, message: DepartureMessage): string[] {
  return mesh.connectedPages().filter((page) => tell(mesh, page, message));
}
