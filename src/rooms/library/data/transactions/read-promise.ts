/** Whether any code waits for a read's value. */
export interface ReadUsage {
  isUsed: boolean;
}

/** The promise of a transaction's read. It records whether any code waits for its value. */
export class ReadPromise<T> extends Promise<T> {
  #usage: ReadUsage = { isUsed: false };

  /** Returns a promise that settles like `reading`. `onSettled` runs just before the app's first continuation. */
  static track<T>(reading: Promise<T>, usage: ReadUsage, onSettled?: () => void): ReadPromise<T> {
    const promise = new ReadPromise<T>((resolve, reject) => void reading.then(resolve, reject));
    if (onSettled !== undefined) promise.then(onSettled, onSettled);
    promise.#usage = usage;
    return promise;
  }

  static {
    // `await`, `then` and `Promise.all` all look up this property. Overriding `then` instead would make `await` resume
    // a microtask after `onSettled`, and a callback that returned in between would appear to have no pending read.
    Reflect.defineProperty(this.prototype, 'constructor', {
      get(this: object): PromiseConstructor {
        if (#usage in this) this.#usage.isUsed = true;
        return Promise;
      },
    });
  }

  /** An error handler alone does not use the value, but code that waits for the returned promise does. */
  override catch<R = never>(onRejected?: ((reason: unknown) => R | PromiseLike<R>) | null): Promise<T | R> {
    const { isUsed } = this.#usage;
    const caught = super.catch(onRejected);
    this.#usage.isUsed = isUsed;
    return ReadPromise.track(caught, this.#usage);
  }
}
