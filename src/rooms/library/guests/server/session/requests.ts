/**
 * Parses a guest's messages (`protocol/messages.ts`), and throws on protocol violations. Tuples become objects here,
 * and fields that the member sets itself are dropped.
 */

import * as v from 'valibot';
import { isTooOld } from '../../../../../shared/base/release.ts';
import { decodeCall, MAX_GUEST_CALLS } from '../../../seam/action-protocol.ts';
import { decodePacket } from '../../../topics/channel-packet.ts';
import {
  GUEST_PROTOCOL,
  MAX_EXTRA_SCOPES,
  type GuestRequest,
  type Hello,
  type OriginQuestion,
} from '../../protocol/messages.ts';

const Id = v.pipe(v.string(), v.regex(/^[\w-]{16,32}$/));
const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const Scope = v.union([v.strictObject({ key: v.string() }), v.strictObject({ prefix: v.string() })]);
const ExtraScopes = v.pipe(v.array(Scope), v.maxLength(MAX_EXTRA_SCOPES));
const Range = v.object({
  from: v.string(),
  to: v.nullable(v.string()),
  limit: v.pipe(Count, v.minValue(1)),
  isReversed: v.boolean(),
});
const Windows = v.pipe(v.array(v.nullable(Range)), v.maxLength(MAX_EXTRA_SCOPES));

/** An `EncodedPacket`. The id and tab that the guest claims are ignored. */
const ChannelValue = v.pipe(
  v.tuple([v.string(), v.string(), v.string(), v.string(), v.number()]),
  v.transform((encoded) => {
    const { channel, json, count } = decodePacket(encoded);
    return { channel, json, count };
  }),
);

/** The guest's monotonic time and date, which the member echoes. */
const ClockQuestion = v.pipe(
  v.tuple([v.number(), v.number()]),
  v.transform(([askedAt, askedOn]) => ({ askedAt, askedOn })),
);

const Call = v.pipe(
  v.tuple([Count, v.tuple([v.string(), v.string()])]),
  v.transform((call) => decodeCall(call)),
);

/** A `CallRequest` without the fields that identify the caller, which the member sets itself. */
const Calls = v.object({
  version: Count,
  epoch: v.optional(Count),
  first: Count,
  since: Count,
  calls: v.pipe(v.array(Call), v.maxLength(MAX_GUEST_CALLS)),
  wantsResponse: v.boolean(),
});

/** Guests up to 0.9.0 omit `connection`, which this release needs. */
const HelloHead = v.object({
  version: v.literal(GUEST_PROTOCOL),
  release: v.optional(Count),
  connection: Count,
});

const HelloSchema = v.object({
  type: v.literal('hello'),
  ...HelloHead.entries,
  token: Id,
  secret: Id,
  tab: Id,
  sighting: v.optional(v.string()),
});

const OriginSchema = v.object({ type: v.literal('origin'), origin: Id, proof: Id });

const RequestSchema = v.variant('type', [
  v.object({ type: v.literal('read'), id: Count, of: v.union([v.string(), Range]), isLocal: v.boolean() }),
  v.object({
    type: v.literal('watch'),
    id: Count,
    scope: Scope,
    window: v.optional(Range),
    from: v.optional(Count),
    mark: v.optional(Count),
    acceptsStale: v.optional(v.boolean()),
    also: v.optional(ExtraScopes),
    windows: v.optional(Windows),
  }),
  v.object({
    type: v.literal('feed'),
    id: Count,
    response: v.union([v.picklist(['more', 'now', 'end']), ExtraScopes]),
    windows: v.optional(Windows),
    reach: v.optional(Count),
  }),
  v.object({ type: v.literal('presence'), id: Count, name: v.string(), text: v.nullable(v.string()) }),
  v.object({ type: v.literal('channel'), body: ChannelValue }),
  v.object({ type: v.literal('clock'), body: ClockQuestion }),
  v.object({ type: v.literal('actions'), body: Calls }),
]);

export type ParsedRequest = v.InferOutput<typeof RequestSchema>;
export type GuestChannelValue = v.InferOutput<typeof ChannelValue>;
export type GuestCalls = v.InferOutput<typeof Calls>;

/** Whether a `hello` comes from a supported release. Call it first, because the other fields may differ between releases. */
export function isSupported(message: unknown): boolean {
  return v.is(HelloHead, message) && !isTooOld(message.release);
}

export function parseHello(message: unknown): Hello {
  return v.parse(HelloSchema, message, { abortEarly: true });
}

/** Parses any message after the `hello`. The return type makes the compiler check the schema against `GuestRequest`. */
export function parseRequest(message: unknown): ParsedRequest & GuestRequest {
  return v.parse(RequestSchema, message, { abortEarly: true });
}

export function isOriginQuestion(message: unknown): message is OriginQuestion {
  return v.is(OriginSchema, message);
}
