import type { Cluster, Channel } from '../../../src/rooms/library/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';

/** The length of a long value. Several of these fill a path's flow control window. */
const LONG_CHARS = 3000;

/** Sends values on a channel. This exercises the messaging between pages, which the replicated log does not use. */
export class ChannelClient {
  readonly #channel: Channel<string>;
  readonly #heard = new Set<string>();

  constructor(private readonly app: App<Cluster>) {
    const { cluster, referee, name } = app;
    this.#channel = cluster.channel<string>('chat');
    this.#channel.subscribe(({ value }) => {
      const id = value.trimEnd();
      // This fault duplicates messages above the layer that guarantees at-most-once delivery.
      const isExcused = referee.hasStruck('bad-messages');
      referee.check(!this.#heard.has(id) || isExcused, 'channel', `${name} receives ${id} twice`);
      this.#heard.add(id);
    });
    app.keepCalling([1, 8000], () => {
      if (cluster.status.phase === 'stopped') return;
      for (let left = referee.time.draw([1, 4]); left > 0; left -= 1)
        this.#channel.send(app.uniqueName().padEnd(app.chance(0.5) ? LONG_CHARS : 0));
    });
  }

  /** Sends a value after the faults have healed, and checks that every other tab receives it within `withinMs`. */
  async probe(all: readonly ChannelClient[], withinMs: number): Promise<void> {
    const { app } = this;
    const id = app.uniqueName();
    this.#channel.send(id);
    await app.page.sleep(withinMs);
    for (const other of all)
      app.referee.check(other.#heard.has(id) === (other !== this), 'channel', `${id} at ${other.app.name}`);
  }
}
