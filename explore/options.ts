import { parseArgs } from 'node:util';
import type { Mutant } from '../src/sim/common/mutant.ts';
import { WORLD_MUTANTS } from '../src/sim/mutants/world-mutants.ts';
import { durationOf, integerOf, UsageError } from '../src/cli/commands/usage.ts';
import { operationsIn, PROTOCOLS, scenariosOf, type Bounds, type Protocol } from './explore.ts';
import { DEEP, GATE } from './plans.ts';
import { OPERATIONS, type OperationKind } from './search/model.ts';

const MAX_MEMBERS = 5;
const MAX_OPERATIONS = 9;

export const HELP = `Usage: npm run explore -- [--all] [--protocol NAME] [--mutant NAME] [--time-limit TIME]
       npm run explore -- [--members 3] [--operations 2] [--among LIST] [--slow 1] [--ordered]

Searches every run of the Raft and ABD cores within small bounds (docs/testing/explorer.md).
The first form uses the built-in bounds. The second sets its own, and accepts the same options except --all.

  --all              add the deeper bounds
  --protocol NAME    only room or lab (Raft with that profile), or abd
  --mutant NAME      enable a deliberate bug; "list" names them
  --time-limit TIME  give up after a time such as 30s or 2m
  --members V[+L]    the number of voters and learners, at most ${MAX_MEMBERS} together
  --operations N     every combination of N operations, or one combination such as write,write,crash
  --among LIST       combine only some of ${OPERATIONS.join()}
  --slow N|all       how many links and disks can have a backlog at a time
  --ordered          links deliver their messages in order
  --replay STEPS     run only the steps of a counterexample
  --help             print this text

Exit status: 0 passed; 1 an invariant is violated; 2 bad usage; 3 unfinished.`;

const CORE_MUTANTS = WORLD_MUTANTS.filter((mutant) => protocolsOf(mutant).length > 0);

export interface Options {
  readonly plan: readonly Bounds[];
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
  const { values } = parseArgs({ args, options: { ...ofBounds, ...others, help: { ...flag, short: 'h' } } });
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
  const builtIn = [...GATE, ...(values.all ? DEEP : [])].filter(({ protocol }) =>
    protocols.includes(protocol),
  );
  const plan = isCustom ? customPlan(protocols, values) : builtIn;
  const limit = values['time-limit'];
  return {
    plan,
    mutant,
    timeLimitMs: limit === undefined ? Infinity : durationOf('--time-limit', limit, 1, 86_400_000),
    replay: values.replay === undefined ? null : codesOf(values.replay, plan),
  };
}

function protocolsOf({ rules, prepare, registerRules, storedRegisters }: Mutant): Protocol[] {
  if (registerRules ?? storedRegisters) return ['abd'];
  return (rules ?? prepare) ? ['room', 'lab'] : [];
}

function customPlan(
  protocols: readonly Protocol[],
  values: { members?: string; operations?: string; among?: string; slow?: string; ordered?: boolean },
): Bounds[] {
  const { members = '3', operations = '2', among, slow = '1', ordered = false } = values;
  const [, voters, learners = 0] = /^([1-9])(?:\+(\d))?$/.exec(members) ?? [];
  if (voters === undefined || Number(voters) + Number(learners) > MAX_MEMBERS)
    throw new UsageError(
      `--members: expected 1 to ${MAX_MEMBERS} members, such as 3 or 1+2, received "${members}"`,
    );
  const known = OPERATIONS.filter((kind) =>
    protocols.some((protocol) => operationsIn(protocol).includes(kind)),
  );
  const kindsOf = (option: string, list: string): OperationKind[] =>
    list.split(',').map((name) => oneOf(option, name.trim(), known));
  const scenario = /^-?\d/.test(operations) ? null : kindsOf('--operations', operations);
  const count = integerOf('--operations', String(scenario?.length ?? operations), 1, MAX_OPERATIONS);
  if (scenario !== null && among !== undefined)
    throw new UsageError('--among needs a number of --operations');
  if (!/^(all|\d+)$/.test(slow)) throw new UsageError(`--slow: expected a number or all, received "${slow}"`);
  const bounds = {
    members,
    operations: scenario ?? count,
    ...(among !== undefined && { among: kindsOf('--among', among) }),
    slow: slow === 'all' ? Infinity : Number(slow),
    isOrdered: ordered,
  };
  return protocols
    .map((protocol) => ({ protocol, ...bounds }))
    .filter((each) => scenariosOf(each).length > 0);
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
