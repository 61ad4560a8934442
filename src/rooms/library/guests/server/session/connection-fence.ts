import type { Instruction } from '../../../../../core/kv/instruction.ts';
import { boundsOfPrefix, keyAfter } from '../../../../../core/kv/range.ts';
import { CONNECTIONS_PREFIX } from '../../../contract/room-keys.ts';
import { writeOfEntry } from '../../../data/presence/own-entry.ts';

/** How long a marker outlives its connection, to fence the first write of an earlier connection. */
const LINGER_MS = 15_000;
/** Numbers are padded to this length, so that markers sort in numeric order. */
const DIGITS = String(Number.MAX_SAFE_INTEGER).length;

/** An ephemeral key that identifies the latest connection through which a tab has written a presence entry. */
interface Marker {
  readonly key: string;
  /** How long to keep the key after the connection's entries have been removed. */
  readonly lingerMs: number;
}

/**
 * Builds the conditions that stop a connection's presence changes once a later connection of the same tab has made one
 * (docs/decisions/guests.md).
 *
 * A marker belongs to its member's lease. If it expires, the guest's next write fails, and the guest reconnects with a
 * higher number. The member cannot store it again, because it cannot tell that case from a successor that has come and
 * gone. An entry can disappear meanwhile, until the guest writes its newest value again.
 *
 * The conditions travel with the write, so they cost no round trip. The log orders them, so leader changes and members
 * that join late need no special handling.
 */
export class ConnectionFence {
  readonly marker: Marker;
  /** The prefix of the tab's markers. A tab id contains no slash, so it covers no other tab. */
  readonly #prefix: string;
  /** Null until the marker is stored. It then belongs to this lease, or to one that opened while it was being stored. */
  #stored: { readonly leaseId: number | null } | null = null;

  constructor(tab: string, connectionNumber: number) {
    this.#prefix = `${CONNECTIONS_PREFIX}${tab}/`;
    const key = this.#prefix + String(connectionNumber).padStart(DIGITS, '0');
    this.marker = { key, lingerMs: connectionNumber > 1 ? LINGER_MS : 0 };
  }

  /** Returns the condition that the tab has no marker of a later connection. */
  notReplaced(): Instruction[] {
    const { to } = boundsOfPrefix(this.#prefix);
    return [{ op: 'ASSERT_RANGE', key: '', from: keyAfter(this.marker.key), to, count: 0, revision: 0 }];
  }

  /**
   * Returns the instructions that must precede a write in its transaction. The first write replaces the markers of
   * earlier connections. Later writes require this connection's marker, so they fail even after its successor has left.
   */
  beforeWrite(): Instruction[] {
    const { key } = this.marker;
    if (this.#stored !== null) return [this.#markerCondition()];
    return [...this.withoutMarker(), writeOfEntry(key, '')];
  }

  /**
   * Returns the transaction that gives the marker to the member's current lease, once for each new lease, and otherwise
   * null. The transaction fails if the marker is gone.
   */
  takeRenewal(leaseId: number | null): Instruction[] | null {
    if (this.#stored === null || this.#stored.leaseId === leaseId) return null;
    this.#stored = { leaseId };
    return [this.#markerCondition(), writeOfEntry(this.marker.key, '')];
  }

  /** Returns the instructions of a first write, except the one that needs space. They leave the tab without a marker. */
  withoutMarker(): Instruction[] {
    return [...this.notReplaced(), { op: 'DELETE_PREFIX', key: this.#prefix }];
  }

  /**
   * Call this when the instructions of `beforeWrite` have been applied, before the guest is told. `leaseId` is the
   * member's lease from before they were sent.
   */
  onWritten(leaseId: number | null): void {
    this.#stored ??= { leaseId };
  }

  #markerCondition(): Instruction {
    return { op: 'ASSERT', key: this.marker.key, val: '' };
  }
}
