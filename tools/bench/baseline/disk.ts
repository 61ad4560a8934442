const STORE = 'batches';

/** Stores batches. Each is one put in a strict transaction. */
export class BaselineDisk {
  #next = 1;

  private constructor(
    private readonly name: string,
    private readonly database: IDBDatabase,
  ) {}

  static async open(name: string): Promise<BaselineDisk> {
    const request = indexedDB.open(name, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(STORE);
    return new BaselineDisk(name, await resultOf(request));
  }

  /** Calls back once the batch is durable. A promise would add turns of the event loop to the time of the disk. */
  write(batch: Uint8Array, onDurable: () => void): void {
    const transaction = this.database.transaction(STORE, 'readwrite', { durability: 'strict' });
    transaction.objectStore(STORE).put(batch, this.#next);
    this.#next += 1;
    transaction.oncomplete = onDurable;
    transaction.onabort = () => {
      throw new Error(`The baseline could not write: ${transaction.error?.message ?? 'aborted'}`);
    };
  }

  async clear(): Promise<void> {
    const transaction = this.database.transaction(STORE, 'readwrite');
    await resultOf(transaction.objectStore(STORE).clear());
  }

  async delete(): Promise<void> {
    this.database.close();
    await resultOf(indexedDB.deleteDatabase(this.name));
  }
}

async function resultOf<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error ?? new Error('the database gave no reason'));
  });
}
