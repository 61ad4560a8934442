import type { WatchBatch } from '../../../tab/index.ts';
import { TestFailure } from '../common/test-run.ts';
import { balanceOf, describeChanges, TOTAL, type Bank } from './bank.ts';
import type { Caller } from './caller.ts';

/** A copy of the accounts, maintained through a watch. If the watch's page closes, it resumes in another one. */
export class TestMirror {
  readonly batches: WatchBatch<string>[] = [];
  readonly #values = new Map<string, string>();
  #watch: { readonly member: string; readonly id: string; received: number } | null = null;

  constructor(
    private readonly caller: Caller,
    private readonly bank: Bank,
  ) {}

  get content(): string {
    return describeChanges([...this.#values].map(([key, value]) => ({ key, value })));
  }

  /** Fetches new batches. If there is no watch, starts one at `preferred`, provided that it is still a member. */
  async update(preferred: string): Promise<void> {
    const { caller, bank } = this;
    const { run } = caller;
    const watch = this.#watch;
    if (watch !== null && run.members.includes(watch.member)) {
      const response = await caller.call(watch.member, 'take', watch.id, watch.received);
      if (response.outcome !== 'ok') return;
      if (response.value === null) this.#watch = null;
      for (const batch of response.value ?? []) this.#add(batch);
      watch.received += response.value?.length ?? 0;
      return;
    }
    const member = run.members.includes(preferred) ? preferred : run.pick(run.members);
    const { revision = 0 } = this.batches.at(-1) ?? {};
    const scope = { prefix: bank.prefix, ...(revision > 0 && { from: revision + 1 }) };
    this.#watch = { member, id: bank.prefix + caller.uniqueName(), received: 0 };
    // The result does not matter, because the next call shows whether the watch exists.
    await caller.call(member, 'watch', this.#watch.id, scope);
  }

  async end(): Promise<void> {
    if (this.#watch !== null) await this.caller.call(this.#watch.member, 'end', this.#watch.id);
  }

  /** Compares the batches with the writers' results. A `state` batch covers all earlier changes. */
  checkAgainstWriters(): void {
    const { applied, rejected } = this.bank;
    for (const { changes } of this.batches)
      for (const { value } of changes)
        if (rejected.has(value ?? '')) this.#fail(`got "${value}" of a rejected transaction`);
    for (const [revision, expected] of applied) {
      const batch = this.batches.find((each) => each.revision >= revision);
      if (batch?.type === 'state') continue;
      if (batch?.revision !== revision || describeChanges(batch.changes) !== expected)
        this.#fail(`did not get revision ${revision}: ${expected}`);
    }
  }

  #add(batch: WatchBatch<string>): void {
    const { type, revision, changes } = batch;
    const { revision: before = -1 } = this.batches.at(-1) ?? {};
    if (revision <= before) this.#fail(`got revision ${revision} after ${before}`);
    this.batches.push(batch);
    if (type === 'state') this.#values.clear();
    for (const { key, value, previous } of changes) {
      if (previous !== (this.#values.get(key) ?? null))
        this.#fail(`missed a change of ${key} before revision ${revision}`);
      if (value === null) this.#values.delete(key);
      else this.#values.set(key, value);
    }
    const total = [...this.#values.values()].reduce((sum, value) => sum + balanceOf(value), 0);
    if (this.#values.size > 0 && total !== TOTAL)
      this.#fail(`shows a total of ${total} at revision ${revision}`);
  }

  #fail(what: string): never {
    throw new TestFailure(`The watch of ${this.caller.name} ${what}.`);
  }
}
