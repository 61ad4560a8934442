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

type Queued = Omit<LockRequest, 'token'> & { token: number | null };

interface Lock {
  /** One exclusive request, or any number of shared ones. */
  readonly holders: Set<Queued>;
  /** The mode of the holders. */
  mode: LockMode;
  /** In the order in which they get the lock. */
  readonly waiting: Set<Queued>;
}

/**
 * Locks by name, granted in the order of the requests. Each change returns the ids of the requests that it affects, and
 * costs no more than their number.
 */
export class LockTable {
  readonly #locks = new Map<string, Lock>();
  /** The requests by `keyOf`. Two have the same key only if one transaction asks for a lock twice. */
  readonly #requests = new Map<string, Queued[]>();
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
  request(name: string, { owner, mode, ifAvailable, steal }: LockParameters, revision: number): number[] {
    const lock = this.#lockOf(name);
    const isFree = lock.waiting.size === 0 && admits(lock, mode);
    if (!steal && ifAvailable && !isFree) return [revision];
    const robbed = steal ? [...lock.holders] : [];
    this.#add(name, lock, { id: revision, owner, mode, token: steal || isFree ? revision : null });
    return [...this.#remove(name, robbed, revision), revision];
  }

  /** Removes a request, granted or not. */
  release(name: string, id: number, revision: number): number[] {
    return this.#remove(name, this.#requests.get(keyOf(name, id)) ?? [], revision);
  }

  /** Releases the locks of sessions that have ended. */
  releaseAllOf(owners: readonly number[], revision: number): [name: string, ids: number[]][] {
    return this.owners.namesOf(owners).map((name) => {
      const ended = this.#queueOf(name).filter(({ owner }) => owners.includes(owner));
      return [name, this.#remove(name, ended, revision)];
    });
  }

  /** Whether the lock is still held with this token. */
  isHeld(name: string, token: number): boolean {
    for (const holder of this.#locks.get(name)?.holders ?? []) if (holder.token === token) return true;
    return false;
  }

  find(name: string, id: number): LockRequest | undefined {
    return this.#requests.get(keyOf(name, id))?.[0];
  }

  /** A copy of the holders, and then of the waiting requests in the order in which they get the lock. */
  queueOf(name: string): readonly LockRequest[] {
    return this.#queueOf(name).map((request) => ({ ...request }));
  }

  *queues(): IterableIterator<[string, readonly LockRequest[]]> {
    for (const name of this.#locks.keys()) yield [name, this.queueOf(name)];
  }

  snapshot(writer: Writer): void {
    writer.integer(this.#locks.size);
    for (const name of this.#locks.keys()) {
      const queue = this.#queueOf(name);
      writer.text(name);
      writer.integer(queue.length);
      for (const { id, owner, mode, token } of queue) {
        for (const value of [id, owner, LOCK_MODES.indexOf(mode), token ?? 0]) writer.integer(value);
      }
    }
  }

  /** Throws `DecodeError`. */
  restore(reader: Reader): void {
    this.#locks.clear();
    this.#requests.clear();
    this.owners.clear();
    this.#count = 0;
    this.#bytes = 0;
    for (let left = reader.count(MAX_REQUESTS); left > 0; left -= 1) {
      const name = reader.text(MAX_TEXT_BYTES);
      for (let requests = reader.count(MAX_REQUESTS); requests > 0; requests -= 1) {
        const id = reader.integer();
        const owner = reader.integer();
        const mode = LOCK_MODES[reader.integer()];
        const token = reader.integer();
        if (mode === undefined) throw new DecodeError('a lock in a snapshot has no known mode');
        this.#add(name, this.#lockOf(name), { id, owner, mode, token: token === 0 ? null : token });
      }
    }
  }

  #queueOf(name: string): Queued[] {
    const { holders, waiting } = this.#lockOf(name);
    return [...holders, ...waiting];
  }

  /** A lock that nobody has requested enters the table only with `#add`. */
  #lockOf(name: string): Lock {
    return this.#locks.get(name) ?? { holders: new Set(), mode: 'shared', waiting: new Set() };
  }

  #add(name: string, lock: Lock, request: Queued): void {
    const key = keyOf(name, request.id);
    this.#locks.set(name, lock);
    this.#requests.set(key, [...(this.#requests.get(key) ?? []), request]);
    if (request.token === null) lock.waiting.add(request);
    else hold(lock, request);
    this.owners.add(request.owner, name);
    this.#resize(name, 1);
  }

  /** Removes requests, and grants the lock to those at the front that it then admits. Returns the ids of both. */
  #remove(name: string, requests: readonly Queued[], revision: number): number[] {
    const lock = this.#lockOf(name);
    const ids = requests.map(({ id }) => id);
    for (const request of requests) {
      const key = keyOf(name, request.id);
      const twins = this.#requests.get(key)?.filter((other) => other !== request) ?? [];
      if (twins.length === 0) this.#requests.delete(key);
      else this.#requests.set(key, twins);
      lock.holders.delete(request);
      lock.waiting.delete(request);
      this.owners.remove(request.owner, name);
    }
    this.#resize(name, -requests.length);
    for (const request of lock.waiting) {
      if (!admits(lock, request.mode)) break;
      lock.waiting.delete(request);
      request.token = revision;
      hold(lock, request);
      ids.push(request.id);
    }
    if (lock.holders.size === 0) this.#locks.delete(name);
    return ids;
  }

  #resize(name: string, added: number): void {
    this.#count += added;
    this.#bytes += added * entryBytes(name, '');
  }
}

function keyOf(name: string, id: number): string {
  return `${id} ${name}`;
}

function admits(lock: Lock, mode: LockMode): boolean {
  return lock.holders.size === 0 || (lock.mode === 'shared' && mode === 'shared');
}

function hold(lock: Lock, request: Queued): void {
  lock.holders.add(request);
  lock.mode = request.mode;
}
