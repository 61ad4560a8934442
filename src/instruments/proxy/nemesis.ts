import { nextFraction, nextInteger } from '../../core/common/random.ts';
import type { FaultsInForce } from './faults-in-force.ts';
import type { NemesisKind, FaultTarget } from './kinds.ts';

/** The ranges for a fault's duration (`FAULT_MS`) and for the pause before the next fault (`CALM_MS`). */
const FAULT_MS: readonly [number, number] = [1000, 3500];
const CALM_MS: readonly [number, number] = [200, 1000];

export interface NemesisTarget extends FaultTarget {
  leader(): Promise<string | null>;
  readonly faultsInForce: FaultsInForce;
  /** Undoes all faults. */
  repair(): Promise<void>;
}

/** Decides how long the nemesis runs, and is notified of each fault. */
export interface NemesisPlan<T> {
  /** Called before each fault. The nemesis stops if this returns true. */
  isOver(): boolean;
  /** The next batch of fault kinds. The nemesis injects them in random order. */
  nextKinds(): readonly NemesisKind<T>[];
  onInjected(kind: NemesisKind<T>, what: string, victim: string): void;
  beforeRepair?(): Promise<void>;
  /** Called after a fault with `isAlone`. Resolves once the cluster has recovered. */
  recover?(): Promise<void>;
}

/** Injects faults one after another, sometimes combined with a second, network fault. */
export async function runNemesis<T extends NemesisTarget>(target: T, plan: NemesisPlan<T>): Promise<void> {
  const { random } = target;
  /** Injects one fault. The victim is the leader half of the time, and otherwise a random voter. */
  const inject = async (kind: NemesisKind<T>): Promise<void> => {
    const leader = await target.leader();
    const victim = leader !== null && nextFraction(random) < 0.5 ? leader : target.pick(target.voters);
    const { what, undo } = await kind.inject(target, victim);
    target.faultsInForce.add(undo);
    plan.onInjected(kind, what, victim);
  };
  let bag: NemesisKind<T>[] = [];
  while (!plan.isOver()) {
    if (bag.length === 0) bag = [...plan.nextKinds()];
    const [first] = bag.splice(nextInteger(random, 0, bag.length - 1), 1);
    if (first === undefined) throw new Error('there are no kinds of faults');
    await inject(first);
    const links = bag.filter(({ needs }) => needs.length === 0);
    if (first.isAlone === undefined && links.length > 0 && nextFraction(random) < 0.3) {
      const second = target.pick(links);
      bag.splice(bag.indexOf(second), 1);
      await inject(second);
    }
    await target.pause(nextInteger(random, ...FAULT_MS));
    await plan.beforeRepair?.();
    await target.repair();
    if (first.isAlone === true) await plan.recover?.();
    await target.pause(nextInteger(random, ...CALM_MS));
  }
}
