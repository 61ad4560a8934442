/**
 * Replaces the Node modules that simple-peer imports, which are three quarters of its prebuilt bundle.
 * scripts/package/slim-peer.mjs puts them into builds. They cover what `Connection` uses: events, signals and `send`.
 */

type Listener = (...values: unknown[]) => void;

/** The base class of a peer. It emits events, and has no buffers, no `write` and no `pipe`. */
class Duplex {
  /** A list is replaced and never changed, so that a listener may add or remove listeners. */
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

/** simple-peer only turns the bytes into a hexadecimal string, to name its channel. */
function randomBytes(length: number): { toString(): string } {
  const bytes = crypto.getRandomValues(new Uint8Array(length));
  return { toString: () => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('') };
}

/** What `require` returns, by the name of the module. */
export const STAND_INS = {
  'get-browser-rtc': (): object | null => (typeof RTCPeerConnection === 'undefined' ? null : globalThis),
  'queue-microtask': (task: () => void): void => queueMicrotask(task),
  randombytes: randomBytes,
  'readable-stream': { Duplex },
};
