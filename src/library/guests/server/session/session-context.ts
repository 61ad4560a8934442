import type { Grant } from '../../protocol/grants.ts';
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
  /** The cost per character of a message built for a cancelled watch. It delays the guest as long as sending would. */
  droppedChar: 0.25,
  presence: 8192,
  callRequest: 512,
  newCall: 4096,
} as const;

/** A guest's session, as the handlers of its requests see it. A handler that throws ends the session. */
export interface SessionContext<V> {
  readonly member: ServingMember<V>;
  readonly grant: Grant;
  /** The tab's id, from `tabOf`. */
  readonly tab: string;
  readonly permit: Permit;
  /** Charges the guest's input budget. Later requests wait until the budget has recovered. */
  charge(cost: number): void;
  /** Checks the rights for a request. False: the guest gets `forbidden` for the request with this id. */
  authorize(id: number, wants: readonly Want[]): boolean;
  /**
   * Sends the message if the grant is still valid, and resolves once the send queue is empty. All stored data must be
   * sent through this method.
   */
  send(message: MemberMessage): Promise<void>;
  /** Sends a message that holds no stored data. It is dropped if the guest is far behind. */
  sendLossy(message: MemberMessage): void;
  /** Resolves once the send queue is empty. */
  drained(): Promise<void>;
  /**
   * Queues a task. Only a few run concurrently, each until its response is sent, which bounds the memory that a guest
   * can consume. A failed task ends the session.
   */
  enqueue(task: () => Promise<void>): void;
  end(): void;
}
