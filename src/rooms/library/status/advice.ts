/**
 * The one thing that a tab's user can do about `status.message`.
 *
 * - `wait`: nothing. The problem ends by itself, or another user is asked to act.
 * - `reload`: reload the page. No successful write is lost.
 * - `follow-message`: do on this device what the message says, such as freeing space or closing the site's tabs.
 * - `ask-owner`: tell the owner of the site or of the room. The message says what they must do.
 * - `start-anew`: call `startAnew()`, if the missing tabs will not return.
 * - `join-other-side`: call `joinOtherSide()`. It throws if it finds a write that the other side lacks.
 * - `drop-writes`: call `joinOtherSide({ dropWrites: true })`, once the user has agreed to lose this side's writes.
 * - `dismiss-fork`: call `dismissFork()`.
 *
 * `start-anew` is withheld while the missing voters may still be writing, because the signaling server lists them or
 * this tab cannot reach the server. It is also withheld while a keeper is offline or another side of a fork is open.
 * After a recovery call fails, the advice is `wait` for 30 seconds.
 *
 * In a fork, only one side is told to move. If only one side has new writes, the other moves. Otherwise, the side
 * without a majority moves, or the older room if both have one. With a copied browser, the side with fewer tabs moves.
 * To override this, call `joinOtherSide({ dropWrites: true })` on the other side.
 *
 * - If only this side has writes but it lacks a majority, the advice after `newer-copy` is `start-anew`. Follow it or
 *   open the missing voters, and the other side is told to move.
 * - An unused side can be told to drop its writes, if a timer fired or an expired invitation was deleted there, or if
 *   the other side has held over 512 elections. A rollback preserves the data.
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
