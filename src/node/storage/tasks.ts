/** Yields to other tasks. It uses a `MessageChannel`, because a timer would wait for at least a millisecond. */
export class Tasks {
  readonly #channel = new MessageChannel();
  #begin: () => void = () => undefined;

  constructor() {
    this.#channel.port1.onmessage = () => this.#begin();
  }

  /** Resolves in a new task. Only one caller may wait at a time. */
  async next(): Promise<void> {
    return new Promise((resolve) => {
      this.#begin = resolve;
      this.#channel.port2.postMessage(null);
    });
  }

  /** Closes the channel, and resolves any pending `next()`. */
  close(): void {
    this.#channel.port1.close();
    this.#begin();
  }
}

export async function nextTask(): Promise<void> {
  const tasks = new Tasks();
  await tasks.next();
  tasks.close();
}

const SHORT_TASK_MS = 8;

/** Calls `work` for each item in turn, and lets other tasks run every few milliseconds. */
export async function inShortTasks<T>(items: Iterable<T>, work: (item: T) => void): Promise<void> {
  let begun = performance.now();
  for (const item of items) {
    work(item);
    if (performance.now() - begun < SHORT_TASK_MS) continue;
    await nextTask();
    begun = performance.now();
  }
}
