/** The messages between a guest and its member, as JSON on a `MessageStream` (docs/decisions/0064). */

import * as v from 'valibot';
import type { WatchMessage } from '../../../node/contract/contract.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { MAX_GUEST_CALLS } from '../../seam/action-protocol.ts';
import type { InvitationTerms } from '../../api/types.ts';

/** A member refuses a guest of another version. Raise it when an older peer would misread a message. */
export const GUEST_PROTOCOL = 1;

/** The limits of one tab of a guest. The guest keeps them by itself, and its member hangs up if it does not. */
export const MAX_WATCHES = 100;
export const MAX_PRESENCE_BYTES = 4096;
/** One of its watches may have this many further scopes. */
const MAX_ALSO = 128;
/** A request for actions has up to 192 KB of arguments. They are JSON, so quoting them again may double them. */
export const MAX_REQUEST_CHARS = 512 * 1024;

/** A function, so that a guest's bundle can leave it out. */
export function createRequestSchema() {
  const Id = v.pipe(v.string(), v.regex(/^[\w-]{16,32}$/));
  const Count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
  const Text = v.string();
  const Scope = v.union([v.strictObject({ key: Text }), v.strictObject({ prefix: Text })]);
  const Also = v.pipe(v.array(Scope), v.maxLength(MAX_ALSO));
  const Range = v.object({
    from: Text,
    to: v.nullable(Text),
    limit: v.pipe(Count, v.minValue(1)),
    isReversed: v.boolean(),
  });
  const Call = v.tuple([Count, v.tuple([Text, v.string()])]);
  return v.variant('type', [
    v.object({ type: v.literal('hello'), version: Count, token: Id, secret: Id, tab: Id }),
    v.object({ type: v.literal('read'), id: Count, of: v.union([Text, Range]), isLocal: v.boolean() }),
    v.object({
      type: v.literal('watch'),
      id: Count,
      scope: Scope,
      from: v.optional(Count),
      also: v.optional(Also),
    }),
    v.object({
      type: v.literal('feed'),
      id: Count,
      response: v.union([v.picklist(['more', 'now', 'end']), Also]),
    }),
    v.object({ type: v.literal('presence'), id: Count, name: Text, text: v.nullable(v.string()) }),
    v.object({
      type: v.literal('channel'),
      body: v.tuple([Text, v.string(), v.string(), v.optional(v.string()), v.optional(v.number(), 0)]),
    }),
    v.object({ type: v.literal('clock'), body: v.tuple([v.number(), v.number()]) }),
    v.object({
      type: v.literal('actions'),
      body: v.object({
        version: Count,
        first: Count,
        since: Count,
        calls: v.pipe(v.array(Call), v.maxLength(MAX_GUEST_CALLS)),
        wantsResponse: v.boolean(),
      }),
    }),
  ]);
}

/** From a guest. It is untrusted, so the member parses it. `hello` is the first. */
export type GuestRequest = v.InferOutput<ReturnType<typeof createRequestSchema>>;
export type RequestOf<T extends GuestRequest['type']> = Extract<GuestRequest, { type: T }>;

/** Why a member does not serve a guest. Only `revoked` is final. */
export type Refusal = 'revoked' | 'no-quorum' | 'full' | 'no-path' | 'version';

/** From a member, which a guest trusts. */
export type MemberMessage =
  /** Revisions of different `history` cannot be compared. `time` is the cluster's. */
  | {
      readonly type: 'welcome';
      readonly terms: InvitationTerms;
      readonly history: string;
      readonly time: number;
    }
  /** The last message of a line. */
  | { readonly type: 'refused'; readonly reason: Refusal }
  /** The response to a read, or to a write of a presence. */
  | {
      readonly type: 'result';
      readonly id: number;
      readonly items: readonly ItemView[];
      readonly revision?: number;
    }
  /** The response to any request with an id. */
  | {
      readonly type: 'failed';
      readonly id: number;
      readonly code: 'forbidden' | 'invalid';
      readonly message: string;
    }
  | { readonly type: 'watch'; readonly id: number; readonly message: WatchMessage }
  | { readonly type: 'topic'; readonly topic: string; readonly body: unknown };
