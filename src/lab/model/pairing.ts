/** A code that the user must take to the other device. */
export interface ShownCode {
  readonly text: string;
  readonly endsAtMs: number;
  /** Resolves with true when the other device connects, or false if the code expires or is replaced. */
  readonly connected: Promise<boolean>;
}

export type CodeProblem =
  /** The input is not a pairing code, or contains a typo. */
  | 'damaged'
  /** The code belongs to another cluster. */
  | 'foreign'
  /** This page created the code. */
  | 'own'
  | 'ended'
  /** The code answers an offer that this page is not currently showing. */
  | 'stale'
  /** This device has no network. */
  | 'offline'
  /** The devices cannot reach each other. */
  | 'unreachable';

export type Entered =
  | { readonly kind: 'connected' }
  /** The code was an offer. The other device needs this answer. */
  | { readonly kind: 'answer'; readonly code: ShownCode }
  /** The code is an offer from another cluster. Opening the page with this fragment joins that cluster. */
  | { readonly kind: 'elsewhere'; readonly fragment: string }
  | { readonly kind: 'refused'; readonly problem: CodeProblem };

/** Connects this tab to another device through codes that the user copies between them. */
export interface CodeExchange {
  /** Creates a code for another device. Resolves with null if this device has no network. */
  offer(): Promise<ShownCode | null>;
  /** Accepts the code that the other device shows. */
  enter(text: string): Promise<Entered>;
}

export type OpenPairing = () => Promise<CodeExchange>;
