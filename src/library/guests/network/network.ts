import type { PageNetworkOptions } from '../../../tab/supervisor/connections.ts';
import type { PathKind } from '../../../tab/net/path.ts';

/** How guests reach members (docs/decisions/guests.md). */
export interface GuestNetwork {
  /** The first 128 bits of SHA-256, as 22 characters of base64url. */
  digest(text: string): Promise<string>;
  createGuestKeys(): Promise<GuestKeys>;
  /**
   * Lets guests connect to this page. `onWire` gets each connection once its handshake is done. `onFailure`: the page
   * cannot use the keys.
   */
  listen(
    keys: GuestKeys,
    options: GuestNetworkOptions,
    onWire: (wire: Wire) => void,
    onFailure?: (error: unknown) => void,
  ): WireListener;
  /** Finds the pages that listen at an address. `onChange` is called after a change of `members` or `signaling`. */
  search(address: string, options: GuestNetworkOptions, onChange: () => void): MemberSearch;
}

/** The subset that a guest uses, so that its bundle can omit the listening code. */
export type GuestSide = Pick<GuestNetwork, 'digest' | 'search'>;

export interface WireListener {
  /** Also closes the wires. */
  close(): void;
}

export interface GuestNetworkOptions extends Omit<PageNetworkOptions, 'channel'> {
  /** Guests connect only to members of the same app. */
  readonly app: string;
}

/** The keys by which guests find the members of a cluster, and know that they are members. */
export interface GuestKeys {
  /** The public address in every guest link: `ADDRESS_LENGTH` characters of base64url. */
  readonly address: string;
  /** The private key, which only members have. */
  readonly secret: string;
}

export const ADDRESS_LENGTH = 65;

/** The maximum length of a string sent on a wire. A longer one may close the wire. */
export const MAX_WIRE_CHARS = 10_000;

/** A page that claims to listen. Only a handshake proves that. `isLocal`: it is in this browser. */
export interface ListeningMember {
  readonly id: string;
  readonly isLocal: boolean;
}

export interface MemberSearch {
  readonly members: readonly ListeningMember[];
  readonly signaling: 'connecting' | 'connected' | 'lost' | 'none';
  /**
   * Opens a wire to a member. Messages are queued until the handshake completes. A failed handshake closes the wire.
   */
  dial(member: ListeningMember): Wire;
  /** Also closes the wires. */
  close(): void;
}

/**
 * A connection between a guest and a member. It is reliable and ordered until it closes. Nobody else can read or change
 * its texts, and the guest knows that the other end has the secret of the `GuestKeys`. The member knows nothing about the guest.
 *
 * A wire has no flow control, and need not notice a silent peer: `MessageStream` does both. The owner sets the handlers in the
 * task in which it gets the wire.
 */
export interface Wire {
  readonly path: PathKind;
  /** True if the wire ended because a socket to the server closed. The other end may reconnect soon. */
  readonly wasCut: boolean;
  onText: (text: string) => void;
  /** Called when `path` changes. */
  onPath: () => void;
  /**
   * Called at the guest's end after the handshake, if requests may be sent before admission. Not called if the member
   * runs 0.4.0 or older, or if either end forbids data on this path.
   */
  onEarlyData: () => void;
  /** Called when either end may have switched networks, which may have broken the path. */
  onDisturbed: () => void;
  /** Called once, unless this end has called `close`. */
  onClose: () => void;
  /** The text must not contain lone surrogates. */
  send(text: string): void;
  /**
   * The member calls this once it has checked the guest's invitation. Only then does the wire look for a WebRTC path.
   * Resolves with true as soon as both ends allow data on the wire's path. False: `relay` is off, and there is no other path.
   */
  admit(): Promise<boolean>;
  /** Closes the wire. Messages already sent are still delivered if the path works. */
  close(): void;
}
