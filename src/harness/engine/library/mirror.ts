import type { WatchBatch, Entry, KeyChange } from '../../../tab/index.ts';
import { TestFailure } from '../test-run.ts';
import type { Caller } from './caller.ts';
import { nextInteger } from '../../../core/common/random.ts';

const ACCOUNTS = 4;
const FIRST_BALANCE = 100;
const TOTAL = ACCOUNTS * FIRST_BALANCE;

/** Parses an account's value, which consists of the balance and a suffix that makes the value unique. */
const balanceOf = (value: string): number => Number.parseInt(value);

export function describeChanges(changes: readonly Pick<KeyChange<string>, 'key' | 'value'>[]): string {
  return changes
    .map(({ key, value }) => `${key}=${value}`)
    .sort()
    .join('; ');
}

/** Accounts between which transactions move money. The checker judges the transfers and the reads of all accounts. */
export class Bank {
  /** The changes of each transaction that was applied, by its revision. */
  readonly applied = new Map<number, string>();
  /** The values of the transactions that were certainly not applied. */
  readonly rejected = new Set<string>();

  constructor(readonly prefix: string) {}

  get keys(): string[] {
    return Array.from({ length: ACCOUNTS }, (_, number) => `${this.prefix}${number + 1}`);
  }

  async read(caller: Caller, member: string): Promise<readonly Entry<string>[] | null> {
    const response = await caller.recorded(
      { f: 'entries', key: this.prefix, value: null },
      () => caller.call(member, 'entries', this.prefix),
      (entries) => ({ value: entries.map(({ key, value, revision }) => ({ key, value, revision })) }),
    );
    return response.outcome === 'ok' ? response.value : null;
  }

  /** Reads at one tab, and writes at another. The first transaction opens the accounts. */
  async transfer(caller: Caller): Promise<void> {
    const { run } = caller;
    const entries = await this.read(caller, run.pick(run.members));
    if (entries === null) return;
    if (entries.length === 0)
      return this.#write(
        caller,
        this.keys.map((key) => ({ key, revision: 0, balance: FIRST_BALANCE })),
      );
    const from = run.pick(entries);
    const to = run.pick(entries.filter((entry) => entry !== from));
    const amount = nextInteger(run.random, 1, 20);
    return this.#write(caller, [
      { ...from, balance: balanceOf(from.value) - amount },
      { ...to, balance: balanceOf(to.value) + amount },
    ]);
  }

  async #write(
    caller: Caller,
    accounts: readonly { key: string; revision: number; balance: number }[],
  ): Promise<void> {
    const changes = accounts.map(({ key, balance }) => ({
      key,
      value: `${balance} by ${caller.uniqueName()}`,
    }));
    const response = await caller.transact(caller.run.pick(caller.run.members), {
      if: accounts.map(({ key, revision }) => ({ key, revision })),
      then: changes.map(({ key, value }) => ({ put: key, value })),
      else: [],
    });
    if (response.outcome === 'ok' && response.value.applied)
      this.applied.set(response.value.revision, describeChanges(changes));
    else if (response.outcome !== 'unknown') for (const { value } of changes) this.rejected.add(value);
  }
}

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
