const RESOLVED = Promise.resolve();

/**
 * Queues a microtask through a promise. Unlike `queueMicrotask`, this is not replaced by Jest's fake timers, and it is
 * faster because it stays inside the JavaScript engine.
 */
export function inMicrotask(callback: () => void): void {
  void RESOLVED.then(callback);
}
