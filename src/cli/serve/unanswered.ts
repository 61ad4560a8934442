import type { ServerResponse } from 'node:http';

/** Tracks the HTTP responses in flight. */
export class UnansweredRequests {
  readonly #responses = new Set<ServerResponse>();
  #onNone = (): void => undefined;

  add(response: ServerResponse): void {
    this.#responses.add(response);
    response.once('close', () => {
      this.#responses.delete(response);
      if (this.#responses.size === 0) this.#onNone();
    });
  }

  /** Resolves once no response is in flight, or after the timeout. */
  async settled(timeoutMs: number): Promise<void> {
    if (this.#responses.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      this.#onNone = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
