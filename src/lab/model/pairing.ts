/** A code that the user must take to the other device. */
export interface ShownCode {
  readonly text: string;
  readonly endsAtMs: number;
  /** True once the other device is connected. False: the code has ended or was replaced. */
  readonly connected: Promise<boolean>;
}

export type CodeProblem =
  /** It is not a code, or a character is wrong. */
  | 'damaged'
  /** It belongs to another cluster. */
  | 'foreign'
  /** This page has made it. */
  | 'own'
  | 'ended'
  /** It answers a code that this page does not show, or no longer. */
  | 'stale'
  /** This device has no network. */
  | 'offline'
  /** The devices do not reach each other. */
  | 'unreachable';

export type Entered =
  | { readonly kind: 'connected' }
  /** The code was an offer. The other device needs this answer. */
  | { readonly kind: 'answer'; readonly code: ShownCode }
  /** The code is an offer of another cluster. A page with this fragment joins that one. */
  | { readonly kind: 'elsewhere'; readonly fragment: string }
  | { readonly kind: 'refused'; readonly problem: CodeProblem };

/** Connects this tab to another device by codes that the user carries. */
export interface CodeExchange {
  /** The code for another device. Null: this device has no network. */
  offer(): Promise<ShownCode | null>;
  /** Accepts the code that the other device shows. */
  enter(text: string): Promise<Entered>;
}

export type OpenPairing = () => Promise<CodeExchange>;
