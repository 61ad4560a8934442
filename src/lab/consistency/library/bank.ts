import type { Entry, KeyChange } from '../../../tab/index.ts';
import { nextInteger } from '../../../core/common/random.ts';
import type { Caller } from './caller.ts';

const ACCOUNTS = 4;
const FIRST_BALANCE = 100;
export const TOTAL = ACCOUNTS * FIRST_BALANCE;

/** Parses an account's value, which consists of the balance and a suffix that makes the value unique. */
export const balanceOf = (value: string): number => Number.parseInt(value);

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
