import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { Fault } from '../../faults/plan.ts';
import type { TestRun } from '../test-run.ts';

/** Applies a `FaultPlan`'s faults to real tabs. Its rules affect only the module's messages. */
export class PlanFaults {
  /** False if a crash would destroy data that is only in memory. */
  mayCrash = true;
  /** Tabs are slower than a plan, so a fault replaces the waiting one of the same kind and member. */
  readonly #waiting = new Map<string, Fault>();
  /** The faults in force, by the kind of their rules or by their member. */
  readonly #active = new Map<string, { readonly kind: string; end(): Promise<void> }>();

  constructor(private readonly run: TestRun) {}

  add(fault: Fault): void {
    const key = 'member' in fault ? `${fault.kind} ${fault.member}` : fault.kind;
    this.#waiting.delete(key);
    this.#waiting.set(key, fault);
  }

  async applyWaiting(): Promise<void> {
    const faults = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const fault of faults) await this.apply(fault);
  }

  async apply(fault: Fault): Promise<void> {
    const { run } = this;
    const { kind } = fault;
    if (!('member' in fault)) {
      const rules = rulesOf(fault, run.members).map((rule) => ({ ...rule, messages: ['custom'] }));
      await this.#end(kind);
      if (rules.length === 0) return;
      const ids = await run.setRules(rules);
      this.#begin(kind, kind, null, () => run.clearRules(ids));
      return;
    }
    const { member } = fault;
    const key = `member ${member}`;
    const state = this.#active.get(key)?.kind;
    if (kind === 'restart' || kind === 'resume') {
      if (state === (kind === 'restart' ? 'crash' : 'pause')) await this.#end(key);
    } else if (state === undefined && (kind === 'pause' || (kind === 'crash' && this.mayCrash))) {
      await run.takeDown(member, kind);
      this.#begin(key, kind, member, () => run.bringBack(member));
    }
  }

  async heal(): Promise<void> {
    this.#waiting.clear();
    for (const key of this.#active.keys()) await this.#end(key);
  }

  #begin(key: string, kind: string, member: string | null, undo: () => Promise<void>): void {
    const { run } = this;
    run.faults[kind] = (run.faults[kind] ?? 0) + 1;
    const endInChart = run.onFault(kind, member);
    this.#active.set(key, { kind, end: () => undo().then(endInChart) });
  }

  async #end(key: string): Promise<void> {
    await this.#active.get(key)?.end();
    this.#active.delete(key);
  }
}

function rulesOf(fault: Exclude<Fault, { member: string }>, members: readonly string[]): FaultRule[] {
  if (fault.kind === 'cut')
    return members.flatMap((from, at): FaultRule[] => {
      const to = fault.links.filter((link) => link[0] === from).map((link) => link[1]);
      return to.length === 0 ? [] : [{ id: `cut:${at}`, kind: 'drop', from, to }];
    });
  const rules: FaultRule[] = [
    { id: 'loss', kind: 'drop', probability: fault.loss },
    { id: 'duplication', kind: 'duplicate', probability: fault.duplication },
    { id: 'late', kind: 'reorder', probability: fault.late, delayMs: [0, fault.lateMs] },
  ];
  return rules.filter(({ probability }) => probability !== 0);
}
