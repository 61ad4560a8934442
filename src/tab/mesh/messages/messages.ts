import type { SignalData } from 'simple-peer';
import * as v from 'valibot';
import { CLUSTER_VERSION } from '../../../core/common/cluster-version.ts';
import type { Capabilities } from '../../../node/contract/contract.ts';
import { FRAME_VERSION } from '../../../node/transport/framing.ts';
import { isTooOld, RELEASE } from '../../../shared/base/release.ts';

/**
 * The messages with which pages of one cluster find each other and keep their connections. Only tabs that know the
 * cluster's secret can send them. They are still parsed, because another tab may run another version or have a bug.
 */

export const Id = v.pipe(v.string(), v.regex(/^[A-Za-z0-9_-]{16,64}$/));
const Payload = v.pipe(v.string(), v.maxLength(48 * 1024));

const Version = v.pipe(v.number(), v.safeInteger(), v.minValue(1));

/** The maximum number of characters in one `part`. */
export const PART_CHARS = 16 * 1024;
/** The maximum number of tabs that a page tracks. It matches the signaling server's room limit. */
export const MAX_KNOWN_PAGES = 500;
/**
 * The most pages that a `pages` message may list. This fits all members, plus an equal number of observing, joining or
 * departed tabs.
 */
export const MAX_PAGES = 256;

/** A message for a topic listener (`tab/supervisor/topics.ts`). If `lossy` is true, a slow path may drop it. */
const TopicSchema = v.object({
  type: v.literal('topic'),
  topic: v.string(),
  body: v.unknown(),
  lossy: v.boolean(),
  /** True if the message may overtake earlier messages of its topic. */
  unordered: v.exactOptional(v.boolean()),
});
export type TopicMessage = v.InferOutput<typeof TopicSchema>;

export function isTopicMessage(message: object): message is TopicMessage {
  return 'type' in message && message.type === 'topic' && v.is(TopicSchema, message);
}

/** Whether the message, or the one that it forwards, is lossy. */
export function isLossy(message: object): boolean {
  const { lossy, message: forwarded } = message as { lossy?: unknown; message?: { lossy?: unknown } };
  return (lossy ?? forwarded?.lossy) === true;
}

/**
 * Returns the message's lane, or null if it is unordered. `PacedQueue` preserves the order within each lane. Each topic
 * has its own lane, and other messages share one. A forwarded message uses the lane of its content.
 */
export function laneOf(message: object): string | null {
  const { type, message: forwarded = {} } = message as { type?: unknown; message?: object };
  const { topic = '', unordered } = (type === 'forward' ? forwarded : message) as Partial<TopicMessage>;
  return unordered === true || type === 'echo' ? null : topic;
}

/**
 * The messages that the pages of a cluster exchange about connections. The lab's pages exchange more
 * (`lab/real/tabs/messages.ts`).
 */
const ControlSchema = v.variant('type', [
  /**
   * The greeting, which is the first message on every connection. `memberId` is the member that the sender runs, and
   * `node` holds its node's `Capabilities`. `follows` means that the page has sent `moved` on the path that this one
   * replaces. `parseControl` checks the `release`.
   */
  v.object({
    type: v.literal('hello'),
    memberId: Id,
    follows: v.exactOptional(v.boolean()),
    node: v.object({
      level: Version,
      observers: v.exactOptional(v.boolean()),
      batches: v.exactOptional(v.boolean()),
      rests: v.exactOptional(v.boolean()),
      joins: v.exactOptional(v.boolean()),
    }),
  }),
  /** A signal that a third tab relays while the server is unreachable. `payload` is encrypted. */
  v.object({ type: v.literal('relay'), from: Id, to: Id, payload: Payload }),
  /**
   * One part of a split message. Unsplit messages may arrive between the parts, but two split messages never
   * interleave.
   */
  v.object({
    type: v.literal('part'),
    text: v.pipe(v.string(), v.maxLength(PART_CHARS)),
    isLast: v.boolean(),
  }),
  /** The sender does not know messages of type `what`, because it runs an older release. */
  v.object({ type: v.literal('unknown'), what: v.pipe(v.string(), v.maxLength(32)) }),
  /**
   * The pages that the sender is connected to and can relay signals to. `members` lists their member ids, in the same
   * order. `unheard` lists the pages whose members the sender's node cannot reach.
   */
  v.object({
    type: v.literal('pages'),
    pages: v.pipe(v.array(Id), v.maxLength(MAX_PAGES)),
    members: v.pipe(v.array(v.nullable(Id)), v.maxLength(MAX_PAGES)),
    unheard: v.pipe(v.array(Id), v.maxLength(MAX_PAGES)),
  }),
  /** A message between two pages that are connected only through a third one. */
  v.object({ type: v.literal('forward'), from: Id, to: Id, message: v.record(v.string(), v.unknown()) }),
  /** Tells the receiver that the sender has switched to a new path. This is the last message on the old path. */
  v.object({ type: v.literal('moved') }),
  /** Whether the sender no longer needs this connection. It is closed once neither page needs it. */
  v.object({ type: v.literal('spare'), isSpare: v.boolean() }),
  TopicSchema,
  /** Flow control for lossy messages (`lossy-queue.ts`). The receiver answers each `probe` with an `echo`. */
  v.object({ type: v.literal('probe') }),
  v.object({ type: v.literal('echo') }),
  /**
   * Flow control for large messages (`paced-queue.ts`). The receiver answers each `ack-request` on the same path, with
   * an `ack` that carries its current time.
   */
  v.object({ type: v.literal('ack-request') }),
  v.object({ type: v.literal('ack'), at: v.pipe(v.number(), v.safeInteger()) }),
]);
export type ControlMessage = v.InferOutput<typeof ControlSchema>;
/** The messages that a `ControlChannel` passes on to the mesh. */
export type MeshMessage = Exclude<
  ControlMessage,
  { type: 'part' | 'moved' | 'echo' | 'ack-request' | 'ack' }
>;

const OWN_TYPES: readonly unknown[] = ControlSchema.options.map(({ entries }) => entries.type.literal);

/** The release is read first, because the rest of a greeting may differ between releases. */
const Numbered = v.object({ release: v.number() });

/** The capabilities of this page's node. */
export const OWN_CAPABILITIES: Capabilities = {
  level: CLUSTER_VERSION,
  joins: true,
  observers: true,
  batches: true,
};

/** The greeting of this release. `reads` and `frames` are constants that 2.0.0 requires. */
export function greetingOf(memberId: string, canQuiesce: boolean): object {
  const node = { ...OWN_CAPABILITIES, frames: FRAME_VERSION, ...(canQuiesce && { rests: true }) };
  return { type: 'hello', release: RELEASE, memberId, reads: ['updates'], node };
}

const SignalSchema = v.variant('type', [
  /**
   * A part of one WebRTC handshake. The dialling side chooses the id `attempt`. `startedAt` is when the sender began that
   * attempt, by its own clock. It is optional, so that a page that is too old gets far enough to be refused.
   */
  v.object({
    type: v.literal('signal'),
    attempt: Id,
    startedAt: v.exactOptional(v.number()),
    data: v.custom<SignalData>(
      (input) => typeof input === 'object' && input !== null && 'type' in input,
      'expected a session description or a candidate',
    ),
  }),
  /** Asks the receiver to start a WebRTC handshake. Of two pages, only the one with the larger id may start one. */
  v.object({ type: v.literal('dial-me') }),
  /** The last message of a page that leaves (`last-words.ts`). */
  v.object({ type: v.literal('last-words'), message: v.record(v.string(), v.unknown()) }),
]);
export type SignalMessage = v.InferOutput<typeof SignalSchema>;

const LocalSchema = v.variant('type', [
  /** Announces the page `from`. If `to` is null, every page responds. */
  v.object({ type: v.literal('here'), from: Id, to: v.nullable(Id) }),
  /** Asks another page in this browser to open a link that does not use WebRTC. */
  v.object({ type: v.literal('open'), from: Id, to: Id, link: Id }),
  v.object({ type: v.literal('accept'), from: Id, to: Id, link: Id }),
  v.object({ type: v.literal('close'), from: Id, to: Id, link: Id }),
  v.object({ type: v.literal('control'), from: Id, to: Id, link: Id, text: v.string() }),
]);
export type LocalMessage = v.InferOutput<typeof LocalSchema>;

/**
 * The result of parsing a control message. The kind is `own` for a type in `ControlSchema`, and `other` for a type that
 * is handled outside the mesh, such as by the lab. It is `too-old` for the greeting of an unsupported release.
 * The result is null if the message is malformed.
 */
export type ParsedControl =
  | { readonly kind: 'own'; readonly message: ControlMessage }
  | { readonly kind: 'other'; readonly message: { readonly type: unknown } }
  | { readonly kind: 'too-old' }
  | null;

export function parseControl(text: string): ParsedControl {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return null;
  }
  if (typeof json !== 'object' || json === null || !('type' in json)) return null;
  if (!OWN_TYPES.includes(json.type)) return { kind: 'other', message: json };
  if (json.type === 'hello' && isTooOld(v.is(Numbered, json) ? json.release : undefined))
    return { kind: 'too-old' };
  const result = v.safeParse(ControlSchema, json, { abortEarly: true });
  return result.success ? { kind: 'own', message: result.output } : null;
}

export function parseSignal(value: unknown): SignalMessage | null {
  const result = v.safeParse(SignalSchema, value, { abortEarly: true });
  return result.success ? result.output : null;
}

export function parseLocal(value: unknown): LocalMessage | null {
  const result = v.safeParse(LocalSchema, value, { abortEarly: true });
  return result.success ? result.output : null;
}
