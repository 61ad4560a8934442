import { parseFaultRule } from '../config/schema.ts';
import type { FaultRule } from '../faults/rule.ts';
import type { FaultView } from './contract.ts';

/** The rules that one call has set. */
export interface BookedFault {
  readonly what: string;
  readonly rules: readonly FaultRule[];
}

/** The fault rules of a test, and which of them have hit a message. */
export class FaultBook {
  view: FaultView = { version: 0, rules: [], tabs: {} };
  readonly #hits = new Set<string>();
  #lastId = 0;

  /** Puts rules into force under new ids. Throws a `TypeError` for a rule that makes no sense. */
  add(what: string, given: readonly Omit<FaultRule, 'id'>[]): BookedFault {
    const rules = given.map((rule): FaultRule => {
      const { from, to, ...rest } = rule;
      const id = `${rule.kind}:${(this.#lastId += 1)}`;
      // The names of tabs are checked when they are opened, and are not bound to the form of a member's name.
      const parsed = parseFaultRule({ ...rest, id });
      if (!parsed.ok) throw new TypeError(`${what}: ${parsed.problems.join('; ').replaceAll('rule.', '')}`);
      return { ...parsed.rule, ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
    });
    this.#change({ rules: [...this.view.rules, ...rules] });
    return { what, rules };
  }

  /** Absent: all rules. */
  remove(ids?: readonly string[]): void {
    this.#change({ rules: this.view.rules.filter(({ id }) => ids?.includes(id) === false) });
  }

  setTab(member: string, tab: string): void {
    this.#change({ tabs: { ...this.view.tabs, [member]: tab } });
  }

  onHit(rule: string): void {
    this.#hits.add(rule);
  }

  hasHit({ rules }: BookedFault): boolean {
    return rules.some(({ id }) => this.#hits.has(id));
  }

  #change(change: Partial<FaultView>): void {
    this.view = { ...this.view, ...change, version: this.view.version + 1 };
  }
}
