import type { Platform } from './supervisor/platform.ts';

/** Holds one Web Lock at a time for the page. See `openTabLock` for its purpose. */
export class TabLock {
  #name: string | null = null;
  #release: (() => void) | null = null;

  constructor(private readonly platform: Pick<Platform, 'withLock'>) {}

  /** Replaces the held lock. Null releases it. */
  hold(name: string | null): void {
    if (name === this.#name) return;
    this.#name = name;
    this.#release?.();
    if (name === null) return;
    const released = new Promise<void>((resolve) => (this.#release = resolve));
    // The lock is only a hint. Without it, a duplicate of this tab starts more slowly.
    this.platform.withLock(name, undefined, () => released).catch(() => undefined);
  }
}
