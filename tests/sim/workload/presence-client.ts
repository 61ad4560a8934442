import type { Guest } from '../../../src/rooms/library/guest.ts';
import type { Cluster, Presence } from '../../../src/rooms/library/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';
import { describeKeys } from '../../../src/sim/workload/oracle.ts';
import type { Invariant } from '../../../src/sim/workload/referee.ts';

/** Sets, clears, closes and reopens a presence of a member or a guest, without awaiting anything. */
export class PresenceClient {
  /** The open presence, or null while it is closed. */
  #presence: Presence<string> | null = null;
  #value: string | null = null;
  readonly #formerValues = new Set<string>();

  constructor(
    private readonly app: App<Cluster | Guest>,
    private readonly name: string,
    /** Returns a value that is unique within the run. */
    private readonly nextValue: () => string,
    private readonly onError: (error: unknown) => void,
  ) {
    app.keepCalling([500, 10_000], () => {
      for (let left = app.referee.time.draw([1, 3]); left > 0; left -= 1) this.#change();
    });
  }

  set(value: string | null = this.nextValue()): void {
    this.#presence ??= this.app.cluster.presence(this.name);
    this.#value = value;
    if (value !== null) this.#formerValues.add(value);
    this.#presence.set(value).catch(this.onError);
  }

  /**
   * Call this once the cluster is idle. The state must hold an open tab's last value, and the view must show all
   * entries. `storedKeys` are ordinary keys, which it must not show.
   */
  check(invariant: Invariant, storedKeys: readonly string[] = []): void {
    const { referee, isOpen, name } = this.app;
    const isEntry = (key: string): boolean =>
      key.slice(0, key.lastIndexOf('/')) === this.name && !storedKeys.includes(key);
    const stored = [...referee.oracle.latest.values].filter(([key]) => isEntry(key));
    const own = stored.flatMap(([, value]) => (this.#formerValues.has(value) ? value : [])).join();
    const expected = isOpen ? (this.#value ?? '') : '';
    referee.check(own === expected, invariant, `${name} is in ${this.name} as "${own}", not "${expected}"`);
    if (this.#presence === null || !isOpen) return;
    const shown = describeKeys(this.#presence.getSnapshot().entries.map(({ key, value }) => [key, value]));
    referee.check(shown === describeKeys(stored), invariant, `${name} shows "${shown}" in ${this.name}`);
  }

  #change(): void {
    const { app } = this;
    // `presence` throws in these phases.
    if (['stopped', 'revoked'].includes(app.cluster.status.phase)) return;
    if (app.chance(0.7)) this.set();
    else if (app.chance(0.4)) this.set(null);
    else {
      this.#presence?.close();
      this.#presence = null;
      this.#value = null;
    }
  }
}
