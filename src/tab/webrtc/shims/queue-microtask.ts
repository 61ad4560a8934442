/**
 * Replaces `queue-microtask`, which throws on import where neither `window` nor `global` exists, such as in a worker.
 */
function enqueue(task: () => void): void {
  queueMicrotask(task);
}

export { enqueue as 'module.exports' };
