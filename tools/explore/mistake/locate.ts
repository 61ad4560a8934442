import type { RecordedMistake, RuleCall } from '../../../src/lab/counterexample/recording.ts';
import { scenariosOf, transitionsOf, type Bounds } from '../explore.ts';
import type { Replay } from '../search/counterexample.ts';
import { Freezer } from '../search/frozen.ts';
import { withNames, type Model } from '../search/model.ts';
import { violationOf } from '../walk/cluster.ts';
import { describeCall } from './describe.ts';
import type { Corrector, Difference, Edit } from './edit.ts';
import { Rerun } from './rerun.ts';

export interface Mistake {
  readonly recorded: RecordedMistake;
  readonly difference: Difference;
}

interface Call {
  readonly text: RuleCall;
  readonly difference: Difference;
}

/** The check of the disks calls rules too, in an election that it imagines. It counts as later than any step. */
const CHECK = Number.MAX_SAFE_INTEGER;

const timeOf = ({ recorded: { step, member } }: Mistake): number => (member === null ? CHECK : step);

/**
 * Finds the call that the replay's violation depends on: the run still fails if all earlier differences are corrected,
 * but no longer if this one is too. Returns null if the shipped rules fail in the same way.
 */
export function locateMistake(edit: Edit, bounds: Bounds, replay: Replay): Mistake | null {
  if (replay.violation === null) return null;
  const locator = new Locator(edit, bounds, replay);
  const suspects = locator.suspects();
  /** A wrong rule may repeat a corrected mistake, so the corrections continue up to the next suspect. */
  const failsWithout = (count: number): boolean => {
    const next = suspects[count];
    return locator.failsIfCorrectedBefore(next === undefined ? Infinity : timeOf(next));
  };
  if (suspects.length === 0 || failsWithout(suspects.length)) return null;
  // A stuck cluster can repeat its mistake thousands of times.
  let harmless = 0;
  let enough = suspects.length;
  while (enough - harmless > 1) {
    const middle = Math.floor((harmless + enough) / 2);
    if (failsWithout(middle)) harmless = middle;
    else enough = middle;
  }
  return suspects[harmless] ?? null;
}

class Locator {
  readonly #model: Model;
  readonly #rerun: Rerun;
  readonly #invariant: string | undefined;
  #corrects: Corrector = () => false;

  constructor(edit: Edit, bounds: Bounds, replay: Replay) {
    this.#rerun = new Rerun(replay, scenariosOf(bounds).flat());
    this.#invariant = replay.violation?.invariant;
    const mutant = edit.mutantWith(
      (difference) => (edit.skipsSetup === true && this.#rerun.step === 0) || this.#corrects(difference),
    );
    this.#model = transitionsOf(bounds, mutant).model;
  }

  /** For each step of the unchanged run, the first difference that changes what the step does. */
  suspects(): Mistake[] {
    const model = this.#model;
    const freezer = new Freezer();
    const suspects: Mistake[] = [];
    const add = (call: Call | undefined, member: string | null): void => {
      const { step } = this.#rerun;
      if (call === undefined || (step === 0 && suspects.length > 0)) return;
      suspects.push({ recorded: { ...call.text, step, member }, difference: call.difference });
    };
    this.#rerun.run({
      ...model,
      run: (node, event) => {
        const before = freezer.freeze(node);
        const effectOf = (): unknown => {
          const copy = before.thaw();
          const { events, facts } = model.run(copy, event);
          return freezer.freeze([copy, events, facts]);
        };
        add(this.#firstEffective(effectOf), withNames(event.at));
        return model.run(node, event);
      },
      checkDisks: (disks, history) => {
        const check = (): Error | null => violationOf(() => model.checkDisks(disks, history));
        const violation = check();
        if (violation === null) return;
        add(
          this.#firstEffective(() => check()?.message),
          null,
        );
        throw violation;
      },
    });
    return suspects;
  }

  failsIfCorrectedBefore(time: number): boolean {
    const model = this.#model;
    const violation = this.#rerun.run({
      ...model,
      run: (node, event) => {
        this.#corrects = () => this.#rerun.step < time;
        return model.run(node, event);
      },
      checkDisks: (disks, history) => {
        this.#corrects = () => CHECK < time;
        model.checkDisks(disks, history);
      },
    });
    return violation?.invariant === this.#invariant;
  }

  /** Corrects the differences in `effectOf` one after another, until its result changes. */
  #firstEffective(effectOf: () => unknown): Call | undefined {
    const calls = new Map<string, Call>();
    this.#corrects = (difference) => {
      const text = describeCall(difference);
      const key = JSON.stringify(text);
      if (!calls.has(key)) calls.set(key, { text, difference });
      return false;
    };
    const original = effectOf();
    const corrected = new Set<string>();
    // A correction can lead to new differences, which count as part of the last one.
    this.#corrects = (difference) =>
      corrected.size === calls.size || corrected.has(JSON.stringify(describeCall(difference)));
    const first = [...calls].find(([key]) => {
      corrected.add(key);
      return effectOf() !== original;
    });
    this.#corrects = () => false;
    return first?.[1];
  }
}
