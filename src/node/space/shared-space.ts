import { systemClock } from '../../shared/base/clock.ts';
import { estimateStorage } from '../../shared/base/estimate-storage.ts';
import { fillReserve, isReserveSpent, releaseReserve, reserveBytes } from '../storage/reserve.ts';
import { Space, type QuotaState, type SpaceDeps } from './space.ts';

/**
 * A tab reports a full disk to all tabs of its browser on this channel. The channel's name and message must never
 * change.
 */
const CHANNEL = 'tabraft-space';
const FULL = 'full';

/** Connects `Space` to the browser. All tabs of a site share one quota, so they notify each other when it is full. */
export class SharedSpace {
  readonly #channel = new BroadcastChannel(CHANNEL);
  readonly #space: Space;

  constructor(deps: Pick<SpaceDeps, 'stateBytes' | 'reclaim' | 'onQuota'>) {
    this.#space = new Space({
      ...deps,
      clock: systemClock,
      reserve: { isSpent: isReserveSpent, bytes: reserveBytes, fill: fillReserve, release: releaseReserve },
      estimate: estimateStorage,
      tellOthers: () => this.#channel.postMessage(FULL),
    });
    this.#channel.onmessage = ({ data }: MessageEvent<unknown>) => {
      if (data === FULL) this.#space.onShort();
    };
  }

  get quota(): QuotaState {
    return this.#space.quota;
  }

  onState(): void {
    this.#space.onState();
  }

  async freeSpace(): Promise<void> {
    await this.#space.onFull();
  }

  close(): void {
    this.#space.close();
    this.#channel.close();
  }
}
