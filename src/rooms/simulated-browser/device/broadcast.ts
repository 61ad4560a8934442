import type { Thread } from '../../../sim/threads/thread.ts';
import { Pipe } from './pipe.ts';

/** A `BroadcastChannel`. Data is passed by reference. */
export class SimBroadcast {
  onmessage: ((event: { readonly data: unknown }) => void) | null = null;
  readonly #incoming: Pipe;

  /** `all`: the open channels of this name in the thread's browser. */
  constructor(
    private readonly thread: Thread,
    private readonly all: Set<SimBroadcast>,
    arrivalAt: () => number,
  ) {
    this.#incoming = new Pipe(thread.time, { arrivalAt, run: (task) => thread.run(task) });
    all.add(this);
    thread.onEnd(() => this.close());
  }

  postMessage(data: unknown): void {
    if (!this.thread.isAlive) return;
    for (const other of this.all) {
      if (other === this) continue;
      other.#incoming.send(() => {
        if (this.all.has(other)) other.onmessage?.({ data });
      });
    }
  }

  close(): void {
    this.all.delete(this);
  }
}
