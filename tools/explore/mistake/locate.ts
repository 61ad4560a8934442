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

/** A mistake that changes what its step does. `key` identifies its call among those of the step. */
interface Suspect extends Mistake {
  readonly key: string;
}

/** The check of the disks calls rules too, in an election that it imagines. It counts as later than any step. */
const CHECK = Number.MAX_SAFE_INTEGER;

type TimedCorrector = (time: number, difference: Difference) => boolean;

const keyOf = (call: RuleCall): string => JSON.stringify(call);

const timeOf = ({ recorded: { step, member } }: Mistake): number => (member === null ? CHECK : step);

/**
 * Finds the call that the replay's violation depends on: the run still fails if all earlier differences are corrected,
 * but no longer if this one is too. Returns null if the shipped rules fail in the same way.
 *
 * The first difference is often harmless, and the last one is a symptom, so this searches among them. Correcting one
 * call at a time would find nothing if the rule repeats its mistake. The result is a fact about this run only.
 */
export function locateMistake(edit: Edit, bounds: Bounds, replay: Replay): Mistake | null {
  if (replay.violation === null) return null;
  const locator = new Locator(edit, bounds, replay);
  const suspects = locator.suspects();
  const failsWithout = (count: number): boolean => locator.failsIfCorrected(correctorOf(suspects, count));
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

/**
 * Corrects the first `count` suspects. A wrong rule may repeat a corrected mistake, so the corrections continue up to the
 * next suspect's step, and include the other calls of a rule that is corrected within that step.
 */
function correctorOf(suspects: readonly Suspect[], count: number): TimedCorrector {
  const next = suspects[count];
  if (next === undefined) return () => true;
  const inStep = (suspect: Suspect): boolean => timeOf(suspect) === timeOf(next);
  const rules = new Set(
    suspects
      .slice(0, count)
      .filter(inStep)
      .map(({ recorded }) => recorded.rule),
  );
  const spared = new Set(
    suspects
      .slice(count)
      .filter(inStep)
      .map(({ key }) => key),
  );
  return (time, difference) =>
    time === timeOf(next)
      ? rules.has(difference.rule) && !spared.has(keyOf(describeCall(difference)))
      : time < timeOf(next);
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

  /** The differences of the unchanged run that change what their steps do. */
  suspects(): Suspect[] {
    const model = this.#model;
    const freezer = new Freezer();
    const suspects: Suspect[] = [];
    const add = (calls: readonly Call[], member: string | null): void => {
      const { step } = this.#rerun;
      for (const { text, difference } of calls)
        suspects.push({ recorded: { ...text, step, member }, difference, key: keyOf(text) });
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
        add(this.#effective(effectOf), withNames(event.at));
        return model.run(node, event);
      },
      checkDisks: (disks, history) => {
        const check = (): Error | null => violationOf(() => model.checkDisks(disks, history));
        const violation = check();
        if (violation === null) return;
        add(
          this.#effective(() => check()?.message),
          null,
        );
        throw violation;
      },
    });
    return suspects;
  }

  failsIfCorrected(corrects: TimedCorrector): boolean {
    const model = this.#model;
    const violation = this.#rerun.run({
      ...model,
      run: (node, event) => {
        this.#corrects = (difference) => corrects(this.#rerun.step, difference);
        return model.run(node, event);
      },
      checkDisks: (disks, history) => {
        this.#corrects = (difference) => corrects(CHECK, difference);
        model.checkDisks(disks, history);
      },
    });
    return violation?.invariant === this.#invariant;
  }

  /** Corrects the differences in `effectOf` one after another, and returns those that change its result. */
  #effective(effectOf: () => unknown): Call[] {
    const calls = new Map<string, Call>();
    this.#corrects = (difference) => {
      const text = describeCall(difference);
      const key = keyOf(text);
      if (!calls.has(key)) calls.set(key, { text, difference });
      return false;
    };
    let effect = effectOf();
    const corrected = new Set<string>();
    // A correction can lead to new differences, which count as part of the last one.
    this.#corrects = (difference) =>
      corrected.size === calls.size || corrected.has(keyOf(describeCall(difference)));
    const effective = [...calls].filter(([key]) => {
      const before = effect;
      corrected.add(key);
      effect = effectOf();
      return effect !== before;
    });
    this.#corrects = () => false;
    return effective.map(([, call]) => call);
  }
}
