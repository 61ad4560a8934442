const RESOLVED = Promise.resolve();

/** Like `queueMicrotask`, which Jest's fake timers replace. A promise also costs less, because it stays inside the JavaScript engine. */
export function inMicrotask(callback: () => void): void {
  void RESOLVED.then(callback);
}
