import type { PageNetworkOptions } from '../../../../tab/supervisor/connections.ts';
import type { PathKind } from '../../../../tab/net/path.ts';

/** The network layer that connects guests to members (docs/decisions/guests.md). */
export interface GuestNetwork {
  /** The first 128 bits of SHA-256, as 22 characters of base64url. */
  digest(text: string): Promise<string>;
  createGuestKeys(): Promise<GuestKeys>;
  /**
   * Lets guests connect to this page. `onWire` is called for each connection that completes its handshake. `onFailure`
   * is called if the page cannot use the keys.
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
  /** Stops listening, and closes all accepted wires. */
  close(): void;
}

export interface GuestNetworkOptions extends Omit<PageNetworkOptions, 'channel'> {
  /** Guests connect only to members of the same app. */
  readonly app: string;
}

/** The keys with which guests find and authenticate the members of a cluster. */
export interface GuestKeys {
  /** The public address in every guest link: `ADDRESS_LENGTH` characters of base64url. */
  readonly address: string;
  /** The private key, which only members have. */
  readonly secret: string;
}

export const ADDRESS_LENGTH = 65;

/** The maximum length of a string sent on a wire. A longer one may close the wire. */
export const MAX_WIRE_CHARS = 10_000;

/**
 * A page that advertises itself as a member, which only a handshake can verify. `isLocal` is true if the page is in
 * this browser.
 */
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
  /** Stops searching, and closes all wires opened by `dial`. */
  close(): void;
}

/**
 * An encrypted connection between a guest and a member, which delivers strings reliably and in order until it closes.
 * The handshake proves to the guest that the member has `GuestKeys.secret`, but does not authenticate the guest.
 *
 * Flow control and timeouts are left to `MessageStream`. Set the handlers in the same task in which you obtain the
 * wire.
 */
export interface Wire {
  readonly path: PathKind;
  /** True if the wire ended because a socket to the server closed. The other end may reconnect soon. */
  readonly wasCut: boolean;
  onText: (text: string) => void;
  /** Called when `path` changes. */
  onPath: () => void;
  /**
   * Called at the guest's end after the handshake, if requests may be sent before admission. Not called if either
   * end forbids data on this path.
   */
  onEarlyData: () => void;
  /** Called when either end may have switched networks, which may have broken the path. */
  onDisturbed: () => void;
  /** Called once when the wire closes, unless this end has called `close`. */
  onClose: () => void;
  /** Sends a string, which must not contain lone surrogates. */
  send(text: string): void;
  /**
   * Allows the wire to attempt a WebRTC connection. The member calls this once it has checked the guest's invitation.
   * Resolves with true as soon as the wire has a path on which both ends allow data, or with false if the relay is
   * disabled and no other path works.
   */
  admit(): Promise<boolean>;
  /** Closes the wire. Messages already sent are still delivered if the path works. */
  close(): void;
}
