import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { PredictingView } from '../../../../../src/tab/api/types.ts';
import type { Cluster } from '../../../../../src/rooms/library/index.ts';
import { SimTabs } from '../../../../support/sim-tabs.ts';

const key = fc.constantFrom('a/1', 'a/2', 'b/1');
const prefix = fc.constantFrom('', 'a/', 'b/');
const steps = fc.oneof(
  fc.record({ do: fc.constant('open'), prefix }),
  fc.record({ do: fc.constant('close'), pick: fc.nat(3) }),
  fc.record({ do: fc.constantFrom('put', 'put', 'delete', 'update', 'put elsewhere'), key }),
  fc.record({ do: fc.constant('wait'), ms: fc.constantFrom(1, 30, 300) }),
);
type Step = typeof steps extends fc.Arbitrary<infer T> ? T : never;

/** The model is a map with all writes in call order. Each loaded view must show it, whether the writes are pending or not. */
class Session {
  readonly #model = new Map<string, string>();
  readonly #views: { readonly prefix: string; readonly view: PredictingView<string> }[] = [];
  readonly #pending = new Set<Promise<unknown>>();

  constructor(
    private readonly tabs: SimTabs,
    private readonly own: Cluster,
    private readonly other: Cluster,
  ) {}

  async play(sequence: readonly Step[]): Promise<void> {
    for (const [at, step] of sequence.entries()) {
      await this.#take(step, `${at}`);
      this.#check();
    }
    await Promise.all(this.#pending);
    await this.#take({ do: 'open', prefix: '' }, '');
    await this.tabs.until(() => this.#views.every(({ view }) => view.getSnapshot().loaded));
    this.#check();
  }

  async #take(step: Step, text: string): Promise<void> {
    const { own, other, tabs } = this;
    switch (step.do) {
      case 'open':
        this.#views.push({ prefix: step.prefix, view: own.live({ prefix: step.prefix, predict: true }) });
        return;
      case 'close':
        return this.#views.splice(step.pick % this.#views.length, 1)[0]?.view.close();
      case 'wait':
        return tabs.sleep(step.ms);
      case 'put':
        this.#model.set(step.key, text);
        this.#track(own.put(step.key, text));
        return;
      case 'delete':
        this.#model.delete(step.key);
        this.#track(own.delete(step.key));
        return;
      case 'update': {
        // Updates have keys of their own, because a later put may overtake one.
        const counter = `${step.key}/count`;
        const increment = (count = '0'): string => `${Number(count) + 1}`;
        this.#model.set(counter, increment(this.#model.get(counter)));
        this.#track(own.update(counter, increment));
        return;
      }
      case 'put elsewhere':
        await Promise.all(this.#pending);
        this.#model.set(step.key, text);
        await other.put(step.key, text);
        return tabs.sleep(300);
    }
  }

  #track(write: Promise<unknown>): void {
    const tracked: Promise<unknown> = write.then(() => this.#pending.delete(tracked));
    this.#pending.add(tracked);
  }

  #check(): void {
    for (const { prefix: shown, view } of this.#views) {
      const { loaded, entries, pending } = view.getSnapshot();
      if (!loaded) continue;
      const expected = new Map([...this.#model].filter(([name]) => name.startsWith(shown)));
      expect(new Map(entries.map((entry) => [entry.key, entry.value]))).toEqual(expected);
      if (this.#pending.size === 0) expect(pending).toBe(false);
    }
  }
}

it('views that open and close around pending writes show each write once, in call order', async () => {
  const sequences = fc.array(steps, { maxLength: 60, size: 'max' });
  await fc.assert(
    fc.asyncProperty(sequences, fc.boolean(), fc.nat(), (sequence, isLeader, seed) => {
      const tabs = new SimTabs({ seed, networkMs: [10, 40] });
      const play = async (): Promise<void> => {
        const [first, second] = await tabs.gather('AB');
        const [own, other] = isLeader ? [first, second] : [second, first];
        await new Session(tabs, own.cluster, other.cluster).play(sequence);
      };
      return tabs.time.run(play());
    }),
    { seed: 1, numRuns: 40 },
  );
});
