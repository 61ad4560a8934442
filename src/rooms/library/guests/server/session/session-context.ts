import type { SessionGrant } from '../../protocol/grants.ts';
import type { MemberMessage } from '../../protocol/messages.ts';
import type { Permit, Want } from '../../protocol/rights.ts';
import type { ServingMember } from './serving-member.ts';

/**
 * The cost of each request in addition to its length, measured in characters of the guest's input budget
 * (`guest-admission.ts`). A guest can therefore send fewer expensive requests.
 */
export const REQUEST_COST = {
  keyRead: 512,
  rangeRead: 8192,
  watch: 8192,
  /** The cost per key in the limit of an additional scope's window. */
  countedKey: 2,
  /**
   * The cost per character of a message that was built for a cancelled watch and never sent. It throttles the guest for
   * as long as sending the message would have.
   */
  droppedChar: 0.25,
  presence: 8192,
  callRequest: 512,
  newCall: 4096,
} as const;

/** The session interface that request handlers use. If a handler throws, the session ends. */
export interface SessionContext<V> {
  readonly member: ServingMember<V>;
  readonly grant: SessionGrant;
  /** The tab's id, from `tabOf`. */
  readonly tab: string;
  readonly permit: Permit;
  /** Charges the guest's input budget. Later requests wait until the budget has recovered. */
  charge(cost: number): void;
  /**
   * Returns true if the guest is allowed all `wants`. Otherwise, answers request `id` with `forbidden` and returns
   * false.
   */
  authorize(id: number, wants: readonly Want[]): boolean;
  /**
   * Sends the message if the grant is still valid, and resolves once the send queue is empty. All stored data must be
   * sent through this method.
   */
  send(message: MemberMessage): Promise<void>;
  /**
   * Sends a message without checking the grant, so it must contain no stored data. The message is dropped if the send
   * queue is too long.
   */
  sendLossy(message: MemberMessage): void;
  /** Resolves once the send queue is empty. */
  drained(): Promise<void>;
  /**
   * Queues a task. Only a few run concurrently, each until its response is sent, which bounds the memory that a guest
   * can consume. A failed task ends the session.
   */
  enqueue(task: () => Promise<void>): void;
  /** Ends the session unless the grant is valid in this member's replica. */
  confirmGrant(): Promise<void>;
  end(): void;
}
