/**
 * The one thing that a tab's user can do about `status.message`.
 *
 * - `wait`: nothing. The problem ends by itself, or another user is asked to act.
 * - `reload`: reload the page.
 * - `follow-message`: do on this device what the message says, such as freeing space or closing the site's tabs.
 * - `ask-owner`: tell the owner of the site or of the room. The message says what they must do.
 * - `start-anew`: call `startAnew()`, if the missing tabs will not return.
 * - `join-other-side`: call `joinOtherSide()`. It throws if it finds a write that the other side lacks.
 * - `drop-writes`: call `joinOtherSide({ dropWrites: true })`, once the user has agreed to lose this side's writes.
 * - `dismiss-fork`: call `dismissFork()`.
 */
export type Advice =
  | 'wait'
  | 'reload'
  | 'follow-message'
  | 'ask-owner'
  | 'start-anew'
  | 'join-other-side'
  | 'drop-writes'
  | 'dismiss-fork';

/** The message and advice that a status shows to the user. */
export interface Problem {
  readonly message: string;
  readonly advice: Advice;
}
