/** `hold`: kept until the rule is cleared, then delivered late. `reorder`: overtaken by later messages. */
export type FaultKind = 'drop' | 'delay' | 'hold' | 'duplicate' | 'reorder';

/** A fault that applies to messages between members, which it identifies by their display names. */
export interface FaultRule {
  id: string;
  kind: FaultKind;
  /** Names of sending members; absent: every member. */
  from?: string | string[];
  /** Names of receiving members; absent: every member. */
  to?: string | string[];
  /** Message types; absent: every type. */
  messages?: string[];
  /** From 0 to 1; absent: 1. */
  probability?: number;
  /**
   * The inclusive range of the delay, in milliseconds. It is required for `delay`. The default is 10 to 200 for
   * `reorder`, and 0 to 100 for the copy that `duplicate` sends.
   */
  delayMs?: [number, number];
}
