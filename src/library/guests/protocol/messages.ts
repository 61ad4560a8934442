/** The messages between a guest and its member, as JSON on a `MessageStream` (docs/decisions/guests.md). */

import type { KeyRange } from '../../../core/kv/range.ts';
import type { WatchMessage } from '../../../node/contract/contract.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import type { KeyScope } from '../../../node/contract/key-scope.ts';
import type { InvitationTerms } from '../../api/types.ts';

/** A member refuses a guest of another version. Raise it when an older peer would misread a message. */
export const GUEST_PROTOCOL = 1;

// Limits per guest tab. The guest enforces them itself, and its member disconnects a guest that exceeds them.
export const MAX_WATCHES = 100;
export const MAX_PRESENCE_BYTES = 4096;
/** The entry of a presence is written at most this often. A member slows down a guest that sends more. */
export const PRESENCE_INTERVAL_MS = 100;
/** The maximum number of additional scopes. Only one of a guest's watches may have any. */
export const MAX_EXTRA_SCOPES = 128;
/** A request for actions has up to 192 KB of arguments. They are JSON, so quoting them again may double them. */
export const MAX_REQUEST_CHARS = 512 * 1024;
/** The maximum number of requests that a member buffers after a `hello`, while it checks the invitation. */
export const MAX_EARLY_REQUESTS = 16;
/** The longest message before the `welcome`. */
export const MAX_EARLY_CHARS = 1024;

// ── From a guest. It is untrusted, so its member parses each message (`server/session/requests.ts`). ──────────

/** The first message. Before its `welcome`, the guest sends nothing else but `EarlyRequest`s. */
export interface Hello {
  readonly type: 'hello';
  readonly version: number;
  /** From the link. The invitation's id is its digest. */
  readonly token: string;
  /** Known only to the guest's browser. The guest's id is its digest, so guests cannot impersonate each other. */
  readonly secret: string;
  /** Random for each opening. */
  readonly tab: string;
}

export interface ReadRequest {
  readonly type: 'read';
  readonly id: number;
  /** A key or a range. */
  readonly of: string | KeyRange;
  readonly isLocal: boolean;
}

export interface WatchRequest {
  readonly type: 'watch';
  readonly id: number;
  readonly scope: KeyScope;
  /** The revision at which the watch continues. Absent: it starts with the state. */
  readonly from?: number | undefined;
  readonly mark?: number | undefined;
  /** Additional scopes. Only one of a guest's watches may have this field. */
  readonly also?: readonly KeyScope[] | undefined;
}

/**
 * A request that may directly follow the `hello`, if the wire allows it. It is read-only, so it can safely be sent to
 * several members.
 */
export type EarlyRequest = ReadRequest | WatchRequest;

/** What the reader of a watch wants next. A list replaces the additional scopes. */
export interface FeedRequest {
  readonly type: 'feed';
  readonly id: number;
  readonly response: 'more' | 'now' | 'end' | readonly KeyScope[];
  /** With `now`: skip the message if one with this revision is in flight. A 0.4.0 member sends it anyway. */
  readonly reach?: number | undefined;
}

export interface PresenceRequest {
  readonly type: 'presence';
  readonly id: number;
  readonly name: string;
  /** The encoded value. Null deletes the guest's entry. */
  readonly text: string | null;
}

/** What a member would send to another page on that topic. */
export interface TopicRequest {
  readonly type: 'channel' | 'clock' | 'actions';
  readonly body: unknown;
}

export type GuestRequest = Hello | ReadRequest | WatchRequest | FeedRequest | PresenceRequest | TopicRequest;

// ── From a member, which a guest trusts ──────────────────────────────────────────────────────────────────────

export interface Welcome {
  readonly type: 'welcome';
  readonly terms: InvitationTerms;
  /** Absent if the member runs 0.3.0, which includes `readOwn` in the terms but does not grant it. */
  readonly grantsOwnKeys?: true;
  /** Identifies the cluster's history, and changes with `startAnew`. Revisions are comparable only within a history. */
  readonly history: string;
  /** The value of `ORIGIN_KEY`. Absent if the cluster was not restored, or if the member runs 0.4.0 or older. */
  readonly origin?: string | undefined;
  /** The cluster's time. */
  readonly time: number;
  /** Absent if the member runs 0.4.0 or older. */
  readonly problems?: readonly RoomProblem[];
  /** The member's round trip to its leader and to a majority. Absent if the member runs 0.4.0 or older. */
  readonly roundTripMs?: number;
}

/**
 * Problems that do not stop a cluster from serving guests. `older-tabs`: no open member may execute actions.
 * `needs-deploy`: this member has failed to load the current actions; 0.5.0 guests ignore this value.
 */
export type RoomProblem = 'forked' | 'older-tabs' | 'needs-deploy';

/** The topic on which a member sends all `problems` again after a change. A guest of 0.4.0 ignores it. */
export const PROBLEMS_TOPIC = 'problems';

/** The topic on which a member sends its `roundTripMs` again after a clear change. A guest of 0.4.0 ignores it. */
export const ROUND_TRIP_TOPIC = 'round-trip';

/** The topic on which a member tells a waiting guest that its node's transfer is advancing. A guest of 0.6.0 ignores it. */
export const PROGRESS_TOPIC = 'progress';

/** Why a member does not serve a guest. Only `revoked` is final. `other-copy`: the guest should try the other side of a fork. */
export type RefusalReason = 'revoked' | 'no-quorum' | 'full' | 'no-path' | 'version' | 'other-copy';

/** The last message of a stream. */
export interface Refused {
  readonly type: 'refused';
  readonly reason: RefusalReason;
  /** With `revoked`: only this guest was removed, and the link still works for others. */
  readonly isRemoved?: true;
}

/** The response to a read, or to a write of a presence. */
export interface ResultResponse {
  readonly type: 'result';
  readonly id: number;
  readonly items: readonly ItemView[];
  /** The revision of a write. */
  readonly revision?: number;
}

/** The response to any request with an id. */
export interface FailedResponse {
  readonly type: 'failed';
  readonly id: number;
  readonly code: 'forbidden' | 'invalid' | 'too-large';
  readonly message: string;
}

export interface WatchUpdate {
  readonly type: 'watch';
  readonly id: number;
  readonly message: WatchMessage;
}

export interface TopicDelivery {
  readonly type: 'topic';
  readonly topic: string;
  readonly body: unknown;
}

/** A message about the request with its id. */
export type DataMessage = ResultResponse | FailedResponse | WatchUpdate;

export type MemberMessage = Welcome | Refused | DataMessage | TopicDelivery;

// ── Between members of clusters that accept the same links (docs/decisions/recovery.md) ─────────────────────────────

/** A voter of a restored cluster sends this in place of a `Hello`. It has no version, so a member of 0.4.0 refuses it. */
export interface OriginQuestion {
  readonly type: 'origin';
  readonly origin: string;
  /** Proves that the sender is a member. */
  readonly proof: string;
}

/** A member of another origin answers only if it has a quorum. */
export interface OriginAnswer {
  readonly type: 'origin';
  readonly isSame: boolean;
}
