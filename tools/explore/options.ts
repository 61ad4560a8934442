import { parseArgs } from 'node:util';
import type { Mutant } from '../../src/sim/common/mutant.ts';
import { WORLD_MUTANTS } from '../../src/sim/mutants/world-mutants.ts';
import { durationOf, integerOf, UsageError } from '../../src/cli/commands/usage.ts';
import { operationsIn, PROTOCOLS, scenariosOf, type Bounds, type Protocol } from './explore.ts';
import { EXPLORER_MUTANTS } from './mutants.ts';
import { DEEP, DEEP_WALKS_FACTOR, GATE, WALK_STEPS, WALKS } from './plans.ts';
import { OPERATIONS, USUAL_OPERATIONS, type OperationKind } from './search/model.ts';
import { kindsOf, type Walks } from './walk/walks.ts';

const MAX_MEMBERS = 5;
const MAX_OPERATIONS = 9;
const MAX_WALKS = 100_000_000;
const MAX_STEPS = 10_000;
const MAX_SEED = 2 ** 31 - 1;

export const HELP = `Usage: npm run explore -- [--all] [--protocol NAME] [--mutant NAME] [--time-limit TIME]
       npm run explore -- [--members 3] [--operations 2] [--among LIST] [--slow 1] [--ordered]
       npm run explore -- --walks N [--members 3] [--among LIST] [--steps ${WALK_STEPS}] [--seed 1] [--rounds]

Searches every short run of the Raft and ABD cores, and makes long random walks (docs/testing/explorer.md).
The first form does both within the built-in bounds. The second only searches, and the third only walks.
They accept the options of the first, except --all.

  --all              add the deeper bounds, and make ${DEEP_WALKS_FACTOR} times as many walks
  --protocol NAME    only room or lab (Raft with that profile), or abd
  --mutant NAME      enable a deliberate bug; "list" names them
  --time-limit TIME  give up after a time such as 30s or 2m
  --members V[+L]    the number of voters and learners, at most ${MAX_MEMBERS} together
  --operations N     every combination of N operations, or one combination such as write,write,crash
  --among LIST       use only these operations. A search defaults to the first line, and a walk to both:
                     ${USUAL_OPERATIONS.join()}
                     ${OPERATIONS.slice(USUAL_OPERATIONS.length).join()}
  --slow N|all       how many links and disks can have a backlog at a time
  --ordered          links deliver their messages in order
  --walks N          the number of walks on each built-in cluster, or on the one given by --members, --among or --rounds
  --steps N          the length of each walk
  --seed N           the seed of the first walk
  --rounds           walk one operation at a time, with late messages from earlier rounds
  --replay STEPS     run only the steps of a counterexample
  --help             print this text

Exit status: 0 passed; 1 an invariant is violated; 2 bad usage; 3 unfinished.`;

export const CORE_MUTANTS = [...WORLD_MUTANTS, ...EXPLORER_MUTANTS].filter(
  (mutant) => protocolsOf(mutant).length > 0,
);

export interface Options {
  readonly plan: readonly Bounds[];
  readonly walks: readonly Walks[];
  readonly mutant: Mutant | null;
  readonly timeLimitMs: number;
  readonly replay: readonly string[] | null;
}

/** Returns a text if the user only asks for information. */
export function parseOptions(args: string[]): Options | string {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const ofBounds = { members: text, operations: text, among: text, slow: text, ordered: flag };
  const others = { all: flag, protocol: text, mutant: text, 'time-limit': text, replay: text };
  const ofWalks = { walks: text, steps: text, seed: text, rounds: flag };
  const { values } = parseArgs({
    args,
    options: { ...ofBounds, ...ofWalks, ...others, help: { ...flag, short: 'h' } },
  });
  if (values.help) return HELP;
  if (values.mutant === 'list')
    return CORE_MUTANTS.map(({ name, bug }) => `${name.padEnd(28)}${bug}`).join('\n');
  const mutant = values.mutant === undefined ? null : CORE_MUTANTS.find(({ name }) => name === values.mutant);
  if (mutant === undefined)
    throw new UsageError(`--mutant: the core has no mutant "${String(values.mutant)}"; try --mutant list`);
  const possible = mutant === null ? PROTOCOLS : protocolsOf(mutant);
  const protocols =
    values.protocol === undefined ? possible : [oneOf('--protocol', values.protocol, possible)];
  const isCustom = Object.keys(ofBounds).some((name) => name in values);
  if (isCustom && values.all) throw new UsageError('--all cannot be combined with bounds of your own');
  const isWalking = values.walks !== undefined;
  const given = (...names: string[]): string | undefined => names.find((name) => name in values);
  const ofSearch = isWalking ? given('all', 'operations', 'slow', 'ordered', 'replay') : undefined;
  if (ofSearch !== undefined) throw new UsageError(`--${ofSearch} cannot be combined with --walks`);
  const ofWalk = isWalking ? undefined : isCustom ? given('steps', 'seed', 'rounds') : given('rounds');
  if (ofWalk !== undefined) throw new UsageError(`--${ofWalk} needs --walks`);
  const builtIn = [...GATE, ...(values.all ? DEEP : [])].filter(({ protocol }) =>
    protocols.includes(protocol),
  );
  const plan = isWalking ? [] : isCustom ? customPlan(protocols, values) : builtIn;
  const limit = values['time-limit'];
  return {
    plan,
    walks: isCustom && !isWalking ? [] : walksOf(protocols, values),
    mutant,
    timeLimitMs: limit === undefined ? Infinity : durationOf('--time-limit', limit, 1, 86_400_000),
    replay: values.replay === undefined ? null : codesOf(values.replay, plan),
  };
}

function protocolsOf({ rules, prepare, step, registerRules, storedRegisters }: Mutant): Protocol[] {
  if (registerRules ?? storedRegisters) return ['abd'];
  return (rules ?? prepare ?? step) ? ['room', 'lab'] : [];
}

type Values = Partial<
  Record<'members' | 'operations' | 'among' | 'slow' | 'walks' | 'steps' | 'seed' | 'replay', string> &
    Record<'ordered' | 'all' | 'rounds', boolean>
>;

function membersOf({ members = '3' }: Values): string {
  const [, voters, learners = 0] = /^([1-9])(?:\+(\d))?$/.exec(members) ?? [];
  if (voters !== undefined && Number(voters) + Number(learners) <= MAX_MEMBERS) return members;
  throw new UsageError(
    `--members: expected 1 to ${MAX_MEMBERS} members, such as 3 or 1+2, received "${members}"`,
  );
}

function listOf(option: string, list: string, protocols: readonly Protocol[]): OperationKind[] {
  const known = OPERATIONS.filter((kind) =>
    protocols.some((protocol) => operationsIn(protocol).includes(kind)),
  );
  return list.split(',').map((name) => oneOf(option, name.trim(), known));
}

function walksOf(protocols: readonly Protocol[], values: Values): Walks[] {
  const { walks, steps, seed, members, among, rounds, all = false } = values;
  const given = {
    ...(walks !== undefined && { count: integerOf('--walks', walks, 1, MAX_WALKS) }),
    ...(steps !== undefined && { steps: integerOf('--steps', steps, 1, MAX_STEPS) }),
    ...(seed !== undefined && { seed: integerOf('--seed', seed, 1, MAX_SEED) }),
    ...(among !== undefined && { among: listOf('--among', among, protocols) }),
    ...(rounds === true && { isInRounds: rounds }),
  };
  const rows =
    (members ?? among ?? rounds) === undefined
      ? WALKS.filter(({ protocol }) => protocols.includes(protocol))
      : protocols.map((protocol) => ({
          protocol,
          members: membersOf(values),
          count: 1,
          steps: WALK_STEPS,
          seed: 1,
        }));
  const plan = rows
    .map((row) => ({ ...row, count: row.count * (all ? DEEP_WALKS_FACTOR : 1), ...given }))
    .filter((row) => kindsOf(row).some((kind) => kind !== 'duplicate'));
  if (plan.length === 0) throw new UsageError('--among: a walk needs an operation other than duplicate');
  return plan;
}

function customPlan(protocols: readonly Protocol[], values: Values): Bounds[] {
  const { operations = '2', among, slow = '1', ordered = false, replay } = values;
  const members = membersOf(values);
  const scenario = /^-?\d/.test(operations) ? null : listOf('--operations', operations, protocols);
  // A walk's counterexample may have more operations than a search could combine.
  const most = replay === undefined || scenario === null ? MAX_OPERATIONS : MAX_STEPS;
  const count = integerOf('--operations', String(scenario?.length ?? operations), 1, most);
  if (scenario !== null && among !== undefined)
    throw new UsageError('--among needs a number of --operations');
  if (!/^(all|\d+)$/.test(slow)) throw new UsageError(`--slow: expected a number or all, received "${slow}"`);
  const bounds = {
    members,
    operations: scenario ?? count,
    ...(among !== undefined && { among: listOf('--among', among, protocols) }),
    slow: slow === 'all' ? Infinity : Number(slow),
    isOrdered: ordered,
  };
  const plan = protocols
    .map((protocol) => ({ protocol, ...bounds }))
    .filter((each) => scenariosOf(each).length > 0);
  if (plan.length === 0) throw new UsageError(`--operations: no protocol has all of "${operations}"`);
  return plan;
}

function codesOf(steps: string, plan: readonly Bounds[]): string[] {
  if (plan.length !== 1 || typeof plan[0]?.operations === 'number')
    throw new UsageError('--replay needs the --protocol, --members and --operations of the counterexample');
  if (/^[\da-f]{6}(\.[\da-f]{6})*$/.test(steps)) return steps.split('.');
  throw new UsageError(`--replay: expected the steps that a search has printed, received "${steps}"`);
}

function oneOf<Name extends string>(option: string, text: string, names: readonly Name[]): Name {
  const name = names.find((each) => each === text);
  if (name === undefined)
    throw new UsageError(`${option}: expected one of ${names.join(', ')}, received "${text}"`);
  return name;
}
