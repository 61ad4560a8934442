import { nextInteger, type Random } from '../../core/common/random.ts';
import { PRESETS, type Preset } from './presets.ts';
import type { FaultRule } from '../../shared/config/fault-rule.ts';

/** An action on a member's node or, under browser automation, on its tab. */
export type MemberAction =
  | 'pause'
  | 'resume'
  | 'restart'
  | 'crash'
  | 'campaign'
  | 'wipe'
  | 'reload'
  /** Suspends the page and its worker until the `thaw` action. */
  | 'freeze'
  | 'thaw'
  /** Kills the tab's process. `open-tab` opens the tab again. */
  | 'kill-tab'
  | 'open-tab'
  /** Kills all tabs at once, and opens them again. */
  | 'kill-browser';

/** Heals a fault. */
export type Undo = () => Promise<void>;

/** A cluster into which faults are injected. */
export interface FaultTarget {
  readonly random: Random;
  /** The names of the members whose tabs are open. */
  readonly members: readonly string[];
  readonly voters: readonly string[];
  pick<T>(choices: readonly T[]): T;
  preset(name: string, ...names: string[]): FaultRule[];
  /** Returns the ids assigned to the rules. */
  setRules(rules: readonly FaultRule[]): Promise<string[]>;
  clearRules(ids: readonly string[]): Promise<void>;
  act(action: MemberAction, member: string): Promise<void>;
  /** Waits for `delayMs`. Rejects if the test run is cancelled. */
  pause(delayMs: number): Promise<void>;
  /** Like `pause`, but never rejects, so it is safe to use while undoing a fault. */
  nap(delayMs: number): Promise<void>;
}

export interface NemesisKind<T = FaultTarget> {
  readonly name: string;
  /** The member actions that the target must support for this fault. Empty if it uses only network fault rules. */
  readonly needs: readonly MemberAction[];
  /**
   * If true, this fault is never combined with another, and the nemesis waits for the cluster to recover afterwards.
   */
  readonly isAlone?: true;
  /** Injects the fault. Resolves once it is active, with a human-readable description and a function that undoes it. */
  inject(run: T, victim: string): Promise<{ readonly what: string; readonly undo: Undo }>;
}

const nothing: Undo = () => Promise.resolve();

function rules(name: string, choose: (run: FaultTarget, victim: string) => FaultRule[]): NemesisKind {
  return {
    name,
    needs: [],
    async inject(run, victim) {
      const ids = await run.setRules(choose(run, victim));
      return {
        what: `${name} (${ids.length === 1 ? '1 rule' : `${ids.length} rules`})`,
        undo: () => run.clearRules(ids),
      };
    },
  };
}

/** Chooses the member names to pass to a preset. */
function namesFor({ name: preset, needsName }: Preset, run: FaultTarget, victim: string): string[] {
  const others = run.members.filter((name) => name !== victim);
  if (needsName === true)
    return preset === 'one-way' && run.pick([true, false]) ? [victim, run.pick(others)] : [victim];
  return preset === 'majorities-ring' ? [...run.voters] : [];
}

const presets: readonly NemesisKind[] = PRESETS.filter(({ name }) => name !== 'swizzle').map((preset) =>
  rules(preset.name, (run, victim) => run.preset(preset.name, ...namesFor(preset, run, victim))),
);

const SWIZZLE_STEP_MS = 200;

/** Stalls the voters one by one, then releases them in random order. */
const swizzle: NemesisKind = {
  name: 'swizzle',
  needs: [],
  async inject(run) {
    const clogs: string[][] = [];
    const all = run.preset('swizzle', ...run.voters);
    for (let at = 0; at < all.length; at += 2) {
      clogs.push(await run.setRules(all.slice(at, at + 2)));
      await run.pause(SWIZZLE_STEP_MS);
    }
    const undo = async (): Promise<void> => {
      while (clogs.length > 0) {
        const [clog = []] = clogs.splice(nextInteger(run.random, 0, clogs.length - 1), 1);
        await run.clearRules(clog);
        await run.nap(SWIZZLE_STEP_MS);
      }
    };
    return { what: `swizzle of ${run.voters.join(', ')}`, undo };
  },
};

/** Delays the messages in one direction of one link until the rule is cleared. */
const hold = rules('hold', (run, victim) => {
  const to = run.pick(run.members.filter((name) => name !== victim));
  return [{ id: `hold:${victim}:${to}`, kind: 'hold', from: victim, to }];
});

/** A fault that performs the action `name` on a node or its tab, and is undone by the action `back`. */
function action(name: MemberAction, back: MemberAction | null): NemesisKind {
  return {
    name,
    needs: back === null ? [name] : [name, back],
    async inject(run, victim) {
      await run.act(name, victim);
      const undo = back === null ? nothing : () => run.act(back, victim);
      return { what: `${name} of ${victim}`, undo };
    },
  };
}

/** Asks a random voter to start an election. It is not an error if the voter cannot. */
const campaign: NemesisKind = {
  name: 'campaign',
  needs: ['campaign'],
  async inject(run) {
    const victim = run.pick(run.voters);
    await run.act('campaign', victim);
    return { what: `campaign of ${victim}`, undo: nothing };
  },
};

const NODE_ACTIONS: readonly (readonly [MemberAction, MemberAction | null])[] = [
  ['pause', 'resume'],
  ['crash', 'restart'],
  ['restart', null],
];

export const COMMON_FAULTS: readonly NemesisKind[] = [
  ...presets,
  swizzle,
  hold,
  ...NODE_ACTIONS.map(([name, back]) => action(name, back)),
  campaign,
  action('reload', null),
  action('freeze', 'thaw'),
  action('kill-tab', 'open-tab'),
  { ...action('kill-browser', null), isAlone: true },
];
