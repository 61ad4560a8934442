import { InvalidArgumentError, Option } from 'commander';
import type { Mutant } from '../../src/sim/common/mutant.ts';
import { WORLD_MUTANTS } from '../../src/sim/mutants/world-mutants.ts';
import { toolCommand, UsageError } from '../../src/cli/commands/usage.ts';
import { duration, integer, oneOf, parse, parseValue } from '../../src/cli/common/flags.ts';
import { operationsIn, PROTOCOLS, scenariosOf, type Bounds, type Protocol } from './explore.ts';
import { EXPLORER_MUTANTS } from './mutants.ts';
import { DEEP, DEEP_WALKS_FACTOR, GATE, WALK_STEPS, WALKS } from './plans.ts';
import { OPERATIONS, USUAL_OPERATIONS, type OperationKind } from './search/model.ts';
import { kindsOf, type Walks } from './walk/walks.ts';

const DEFAULT_MEMBERS = '3';
const MAX_MEMBERS = 5;
const MAX_OPERATIONS = 9;
const MAX_WALKS = 100_000_000;
const MAX_STEPS = 10_000;
const MAX_SEED = 2 ** 31 - 1;

const DESCRIPTION =
  'Searches every short run of the Raft and ABD cores, and makes long random walks (docs/testing/explorer.md). By default, it does both within the built-in bounds. With bounds of your own, it only searches. With --walks, it only walks.';

const NOTES = `Operations. A search defaults to the first line, and a walk to both:
  ${USUAL_OPERATIONS.join()}
  ${OPERATIONS.slice(USUAL_OPERATIONS.length).join()}

  campaign    an election without a pre-vote
  timeout     an election timeout, a heartbeat, ABD's retransmission or a call's deadline
  crash       a restart, which loses pending disk writes
  snapshot    a member compacts its log
  change      the leader changes to any other set of voters, or ABD to any other replicas
  remove      the leader removes a member
  transfer    the leader transfers its leadership
  duplicate   a message arrives twice
  repeatable  a write that the Raft core retries
  delete      ABD writes null
  toggle      the leader promotes or demotes one member
  hurry       an early election, because the leader seems to have left
  busy        a node handles its next two inputs in one turn
  tick        one tick of a node's clock; time passes only here and in a timeout, so the lab's leader needs
              one to leave a joint configuration

--slow all covers every interleaving. An ordered link can still stall forever, like one WebRTC connection.
Walks in rounds deliver late copies of messages even if --among omits duplicate. A search checks liveness only if it
meets an endless exchange of messages. A rule that returns a malformed object can stop the explorer with a TypeError;
npx tsc reports such a rule.

Exit status: 0 passed; 1 an invariant is violated; 2 bad usage; 3 unfinished, because a search reached the
time limit, would need more than 2 GB, or met an endless exchange of messages that stops once the faults end.`;

const BOUNDS = ['members', 'operations', 'among', 'slow', 'ordered'];

function exploreCommand() {
  return toolCommand('explore', DESCRIPTION, NOTES)
    .addOption(
      new Option(
        '--all',
        `add the deeper bounds, and make ${DEEP_WALKS_FACTOR} times as many walks`,
      ).conflicts(BOUNDS),
    )
    .option('--protocol <name>', 'only room or lab (Raft with that profile), or abd')
    .option('--mutant <name>', 'enable a deliberate bug; "list" names them')
    .option('--time-limit <time>', 'give up after a time such as 30s or 2m', duration(1, 86_400_000))
    .option('--replay <steps>', 'run only the steps of a counterexample')
    .optionsGroup('Bounds:')
    .option(
      '--members <v[+l]>',
      `the number of voters and learners, at most ${MAX_MEMBERS} together (default: ${DEFAULT_MEMBERS})`,
      readMembers,
    )
    .option(
      '--operations <n>',
      'every combination of n operations, or one combination such as write,write,crash (default: 2)',
    )
    .option('--among <list>', 'use only these operations')
    .option('--slow <n|all>', 'how many links and disks can have a backlog at a time (default: 1)', readSlow)
    .option('--ordered', 'links deliver their messages in order')
    .optionsGroup('Walks:')
    .addOption(
      new Option(
        '--walks <n>',
        'the number of walks on each built-in cluster, or on the one given by --members, --among or --rounds',
      )
        .argParser(integer(1, MAX_WALKS))
        .conflicts(['all', 'operations', 'slow', 'ordered', 'replay']),
    )
    .option('--steps <n>', `the length of each walk (default: ${WALK_STEPS})`, integer(1, MAX_STEPS))
    .option('--seed <n>', 'the seed of the first walk (default: 1)', integer(1, MAX_SEED))
    .option('--rounds', 'walk one operation at a time, with late messages from earlier rounds');
}

type Values = ReturnType<ReturnType<typeof exploreCommand>['opts']>;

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
  const values = parse(exploreCommand(), args).opts();
  if (values.mutant === 'list')
    return CORE_MUTANTS.map(({ name, bug }) => `${name.padEnd(28)}${bug}`).join('\n');
  const mutant = values.mutant === undefined ? null : CORE_MUTANTS.find(({ name }) => name === values.mutant);
  if (mutant === undefined)
    throw new UsageError(`--mutant: the core has no mutant "${String(values.mutant)}"; try --mutant list`);
  const possible = mutant === null ? PROTOCOLS : protocolsOf(mutant);
  const protocols =
    values.protocol === undefined ? possible : [parseValue('--protocol', values.protocol, oneOf(possible))];
  const isCustom = BOUNDS.some((name) => name in values);
  const isWalking = values.walks !== undefined;
  const given = (...names: string[]): string | undefined => names.find((name) => name in values);
  const ofWalk = isWalking ? undefined : isCustom ? given('steps', 'seed', 'rounds') : given('rounds');
  if (ofWalk !== undefined) throw new UsageError(`--${ofWalk} needs --walks`);
  const builtIn = [...GATE, ...(values.all ? DEEP : [])].filter(({ protocol }) =>
    protocols.includes(protocol),
  );
  const plan = isWalking ? [] : isCustom ? customPlan(protocols, values) : builtIn;
  return {
    plan,
    walks: isCustom && !isWalking ? [] : walksOf(protocols, values),
    mutant,
    timeLimitMs: values.timeLimit ?? Infinity,
    replay: values.replay === undefined ? null : codesOf(values.replay, plan),
  };
}

function protocolsOf({ rules, prepare, step, registerRules, storedRegisters }: Mutant): Protocol[] {
  if (registerRules ?? storedRegisters) return ['abd'];
  return (rules ?? prepare ?? step) ? ['room', 'lab'] : [];
}

function readMembers(text: string): string {
  const [, voters, learners = 0] = /^([1-9])(?:\+(\d))?$/.exec(text) ?? [];
  if (voters !== undefined && Number(voters) + Number(learners) <= MAX_MEMBERS) return text;
  throw new InvalidArgumentError(`Expected 1 to ${MAX_MEMBERS} members, such as 3 or 1+2.`);
}

function readSlow(text: string): number {
  if (!/^(all|\d+)$/.test(text)) throw new InvalidArgumentError('Expected a number or all.');
  return text === 'all' ? Infinity : Number(text);
}

function listOf(option: string, list: string, protocols: readonly Protocol[]): OperationKind[] {
  const known = OPERATIONS.filter((kind) =>
    protocols.some((protocol) => operationsIn(protocol).includes(kind)),
  );
  return list.split(',').map((name) => parseValue(option, name.trim(), oneOf(known)));
}

function walksOf(protocols: readonly Protocol[], values: Values): Walks[] {
  const { walks, steps, seed, members, among, rounds, all = false } = values;
  const given = {
    ...(walks !== undefined && { count: walks }),
    ...(steps !== undefined && { steps }),
    ...(seed !== undefined && { seed }),
    ...(among !== undefined && { among: listOf('--among', among, protocols) }),
    ...(rounds === true && { isInRounds: rounds }),
  };
  const rows =
    (members ?? among ?? rounds) === undefined
      ? WALKS.filter(({ protocol }) => protocols.includes(protocol))
      : protocols.map((protocol) => ({
          protocol,
          members: members ?? DEFAULT_MEMBERS,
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
  const { members = DEFAULT_MEMBERS, operations = '2', among, slow = 1, ordered = false, replay } = values;
  const scenario = /^-?\d/.test(operations) ? null : listOf('--operations', operations, protocols);
  // A walk's counterexample may have more operations than a search could combine.
  const most = replay === undefined || scenario === null ? MAX_OPERATIONS : MAX_STEPS;
  const count = parseValue('--operations', String(scenario?.length ?? operations), integer(1, most));
  if (scenario !== null && among !== undefined)
    throw new UsageError('--among needs a number of --operations');
  const bounds = {
    members,
    operations: scenario ?? count,
    ...(among !== undefined && { among: listOf('--among', among, protocols) }),
    slow,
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
