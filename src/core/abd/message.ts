import type { MemberId, RequestId } from '../common/ids.ts';
import type { Found, Register } from './register.ts';

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  /** The epoch whose replicas the operation uses. A replica responds only in its own epoch. */
  readonly epoch: number;
}

/** Asks a replica for its register of `key`. The first phase of every read and write. */
export interface RegisterQuery extends Envelope {
  readonly type: 'registerQuery';
  readonly operation: RequestId;
  readonly key: string;
}

/** `held` is the replica's durable tag and value for the key, or null if the replica knows of no write to it. */
export interface RegisterQueryResponse extends Envelope {
  readonly type: 'registerQueryResponse';
  readonly operation: RequestId;
  readonly held: Found | null;
}

/**
 * Asks a replica to hold `register`, unless it holds a later one. The second phase of a write, and of a read that
 * writes back.
 */
export interface RegisterStore extends Envelope {
  readonly type: 'registerStore';
  readonly operation: RequestId;
  readonly register: Register;
}

/** The replica durably holds the register that it was sent, or a later one. */
export interface RegisterStoreResponse extends Envelope {
  readonly type: 'registerStoreResponse';
  readonly operation: RequestId;
}

/**
 * A replica of the new `epoch` asks a replica of the previous one for all keys after `after`, in order. By responding,
 * a replica seals the previous epoch: it never accepts a write in that epoch again.
 */
export interface RegisterTransferRequest extends Envelope {
  readonly type: 'registerTransferRequest';
  readonly after: string | null;
}

/**
 * A transfer whose `epoch` is `COPY_EPOCHS + n` is a copy: any member that is ready for epoch n responds, and seals
 * nothing. A copy reuses the handover's messages, because a member drops a frame with an unknown message, but merely
 * ignores a request for an epoch for which it is not ready.
 */
export const COPY_EPOCHS = 1_000_000_000;

export interface RegisterTransferResponse extends Envelope {
  readonly type: 'registerTransferResponse';
  readonly after: string | null;
  readonly registers: readonly Register[];
  readonly isLast: boolean;
}

export type RegisterMessage =
  | RegisterQuery
  | RegisterQueryResponse
  | RegisterStore
  | RegisterStoreResponse
  | RegisterTransferRequest
  | RegisterTransferResponse;

export const REGISTER_MESSAGE_TYPES = [
  'registerQuery',
  'registerQueryResponse',
  'registerStore',
  'registerStoreResponse',
  'registerTransferRequest',
  'registerTransferResponse',
] as const satisfies readonly RegisterMessage['type'][];
