import type { Grant } from '../../protocol/grants.ts';
import type { MemberMessage } from '../../protocol/messages.ts';
import type { Permit, Want } from '../../protocol/rights.ts';
import type { ServingMember } from './serving-member.ts';

/**
 * What a request costs beyond its text. The unit is a character of the guest's input budget (`guest-admission.ts`), so a guest
 * whose requests are expensive can send fewer.
 */
export const REQUEST_COST = {
  keyRead: 512,
  rangeRead: 8192,
  watch: 8192,
  /** For each character of a message that the node has made, and the guest has not waited for. Sending would take as long. */
  droppedChar: 0.25,
  presence: 8192,
  callRequest: 512,
  newCall: 4096,
} as const;

/** A guest's session, as the handlers of its requests see it. A handler that throws ends the session. */
export interface SessionContext<V> {
  readonly member: ServingMember<V>;
  readonly grant: Grant;
  /** As `tabOf` names it. */
  readonly tab: string;
  readonly permit: Permit;
  /** Later requests wait until the guest's budget has paid this. */
  charge(cost: number): void;
  /** Checks the rights for a request. False: the guest gets `forbidden` for the request with this id. */
  authorize(id: number, wants: readonly Want[]): boolean;
  /** Sends the message if the grant still holds. All stored data goes this way. Resolves once nothing waits to be sent. */
  send(message: MemberMessage): Promise<void>;
  /** Sends a message that holds no stored data. It is dropped if the guest is far behind. */
  sendLossy(message: MemberMessage): void;
  /** Resolves once nothing waits to be sent. */
  drained(): Promise<void>;
  /**
   * Runs a task when it is the guest's turn. Few run at once, and each ends with its response. That bounds what a guest can
   * make its member hold. A task that fails ends the session.
   */
  enqueue(task: () => Promise<void>): void;
  end(): void;
}
