type Listener = (...values: unknown[]) => void;

/** A minimal replacement for the stream class that simple-peer extends. It only emits events. */
export class Duplex {
  /** Marks both sides of the stream as ended, so that simple-peer does not try to end them in `destroy`. */
  readonly _readableState = { ended: true };
  readonly _writableState = { finished: true };
  /** The lists are copy-on-write, so that a listener can add or remove listeners during `emit`. */
  readonly #listeners = new Map<string, readonly { listener: Listener; isOnce: boolean }[]>();

  on(event: string, listener: Listener, isOnce = false): void {
    this.#listeners.set(event, [...(this.#listeners.get(event) ?? []), { listener, isOnce }]);
  }

  once(event: string, listener: Listener): void {
    this.on(event, listener, true);
  }

  removeListener(event: string, listener: Listener): void {
    const others = this.#listeners.get(event)?.filter((each) => each.listener !== listener);
    this.#listeners.set(event, others ?? []);
  }

  emit(event: string, ...values: unknown[]): void {
    for (const { listener, isOnce } of this.#listeners.get(event) ?? []) {
      if (isOnce) this.removeListener(event, listener);
      listener(...values);
    }
  }

  push(data: unknown): void {
    this.emit('data', data);
  }
}
