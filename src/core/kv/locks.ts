import { DecodeError, type Reader, type Writer } from '../common/bytes.ts';
import { entryBytes } from './item.ts';
import { MAX_TEXT_BYTES } from './limits.ts';
import { LOCK_MODES, type LockMode } from './lock-mode.ts';
import { OwnerIndex } from './owner-index.ts';

/** A request for a lock, granted or waiting. */
export interface LockRequest {
  /** The index of the entry that asked for the lock. */
  readonly id: number;
  /** The session that made the request. The request is removed when that session ends. */
  readonly owner: number;
  readonly mode: LockMode;
  /** The fencing token: the index of the entry that granted the lock. Null while the request is waiting. */
  readonly token: number | null;
}

export interface LockParameters {
  readonly owner: number;
  readonly mode: LockMode;
  /** The request fails if it would have to wait. */
  readonly ifAvailable: boolean;
  /** If true, the current holders lose the lock, and this request gets it ahead of all waiting requests. */
  readonly steal: boolean;
}

/** The limit on lock requests, which guards against a buggy client. Apps need far fewer. */
const MAX_REQUESTS = 65_536;

/**
 * Locks by name, granted in the order of the requests. The requests of a lock are in one queue, with its holders at the
 * front.
 */
export class LockTable {
  readonly #queues = new Map<string, LockRequest[]>();
  /** The sessions that hold locks or wait for them. */
  readonly owners = new OwnerIndex();
  #count = 0;
  /** The size of all requests, as the state's size limit counts it. */
  #bytes = 0;

  /** No more requests fit. */
  get isFull(): boolean {
    return this.#count >= MAX_REQUESTS;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** `revision` is the index of the entry that requests the lock. */
  request(name: string, { owner, mode, ifAvailable, steal }: LockParameters, revision: number): void {
    const queue = this.#queues.get(name) ?? [];
    const request: LockRequest = { id: revision, owner, mode, token: null };
    const isFree = queue.every((other) => other.token !== null && areCompatible(other, request));
    if (!steal && ifAvailable && !isFree) return;
    this.owners.add(owner, name);
    if (!steal) this.#replace(name, [...queue, request], revision);
    else this.#replace(name, [request, ...this.#without(name, ({ token }) => token !== null)], revision);
  }

  /** Removes a request, granted or not. */
  release(name: string, id: number, revision: number): void {
    const left = this.#without(name, (request) => request.id === id);
    this.#replace(name, left, revision);
  }

  /** Releases the locks of sessions that have ended. Returns the names of these locks. */
  releaseAllOf(owners: readonly number[], revision: number): string[] {
    const names = this.owners.namesOf(owners);
    for (const name of names) {
      const left = this.#without(name, ({ owner }) => owners.includes(owner));
      this.#replace(name, left, revision);
    }
    return names;
  }

  /** Whether the lock is still held with this token. */
  isHeld(name: string, token: number): boolean {
    return this.queueOf(name).some((request) => request.token === token);
  }

  /** The holders first, then the waiting requests in the order in which they get the lock. */
  queueOf(name: string): readonly LockRequest[] {
    return this.#queues.get(name) ?? [];
  }

  queues(): IterableIterator<[string, readonly LockRequest[]]> {
    return this.#queues.entries();
  }

  snapshot(writer: Writer): void {
    writer.integer(this.#queues.size);
    for (const [name, queue] of this.#queues) {
      writer.text(name);
      writer.integer(queue.length);
      for (const { id, owner, mode, token } of queue) {
        for (const value of [id, owner, LOCK_MODES.indexOf(mode), token ?? 0]) writer.integer(value);
      }
    }
  }

  /** Throws `DecodeError`. */
  restore(reader: Reader): void {
    this.#queues.clear();
    this.owners.clear();
    this.#count = 0;
    this.#bytes = 0;
    for (let left = reader.count(MAX_REQUESTS); left > 0; left -= 1) {
      const name = reader.text(MAX_TEXT_BYTES);
      const queue: LockRequest[] = [];
      for (let requests = reader.count(MAX_REQUESTS); requests > 0; requests -= 1) {
        const id = reader.integer();
        const owner = reader.integer();
        const mode = LOCK_MODES[reader.integer()];
        const token = reader.integer();
        if (mode === undefined) throw new DecodeError('a lock in a snapshot has no known mode');
        queue.push({ id, owner, mode, token: token === 0 ? null : token });
        this.owners.add(owner, name);
      }
      this.#queues.set(name, queue);
      this.#resize(name, queue.length);
    }
  }

  /** Returns the lock's queue without the requests that match `isGone`, and removes those from `owners`. */
  #without(name: string, isGone: (request: LockRequest) => boolean): LockRequest[] {
    return this.queueOf(name).filter((request) => {
      if (!isGone(request)) return true;
      this.owners.remove(request.owner, name);
      return false;
    });
  }

  #resize(name: string, added: number): void {
    this.#count += added;
    this.#bytes += added * entryBytes(name, '');
  }

  /**
   * Replaces a lock's queue, and grants the lock to the first request, or to all leading requests if they are shared.
   */
  #replace(name: string, queue: readonly LockRequest[], revision: number): void {
    this.#resize(name, queue.length - this.queueOf(name).length);
    const granted: LockRequest[] = [];
    for (const request of queue) {
      if (!granted.every((other) => areCompatible(other, request))) break;
      granted.push({ ...request, token: request.token ?? revision });
    }
    if (queue.length === 0) this.#queues.delete(name);
    else this.#queues.set(name, [...granted, ...queue.slice(granted.length)]);
  }
}

function areCompatible(one: LockRequest, other: LockRequest): boolean {
  return one.mode === 'shared' && other.mode === 'shared';
}
