import { wrap, type Endpoint, type Remote } from 'comlink';

/** This is a class, because a minifier may move closures into the caller's scope, where they would hold the caller. */
class WeakEndpoint implements Endpoint {
  readonly #target: WeakRef<Endpoint>;

  constructor(target: Endpoint) {
    this.#target = new WeakRef(target);
  }

  postMessage(...given: Parameters<Endpoint['postMessage']>): void {
    this.#target.deref()?.postMessage(...given);
  }

  addEventListener(...given: Parameters<Endpoint['addEventListener']>): void {
    this.#target.deref()?.addEventListener(...given);
  }

  removeEventListener(...given: Parameters<Endpoint['removeEventListener']>): void {
    this.#target.deref()?.removeEventListener(...given);
  }
}

/**
 * Wraps a worker in a Comlink proxy that does not keep it alive. The caller must hold the worker while it is in use.
 *
 * Comlink holds an endpoint until its proxies are garbage collected. A worker's listeners usually lead back to the owner
 * of the proxy, so with a strong reference, neither would ever be collected, even after the worker has ended.
 */
export function wrapWorker<T>(worker: Endpoint): Remote<T> {
  return wrap<T>(new WeakEndpoint(worker));
}
