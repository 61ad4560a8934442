import type { RegisterEffect, RegisterInput } from '../../../core/abd/interface.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import type { Message } from '../../../core/message.ts';
import { raftOf } from '../../../core/raft/image.ts';
import { RULES } from '../../../core/raft/rules.ts';
import { configurationInForce } from '../../../core/raft/state.ts';
import { allMembers } from '../../../core/raft/configuration.ts';
import type { Effect, Input } from '../../../core/raft/interface.ts';
import type { LogEntry } from '../../../core/raft/log-entry.ts';
import { messageFacts } from '../events/facts.ts';
import type { ParsedRecording, ReplayedStep } from './replay.ts';

type NameOf = (id: MemberId) => string;

/** The maximum number of log entries that `describeState` lists. */
const SHOWN_ENTRIES = 12;

/** Describes a step: each input and each effect on a line of its own. */
export function describeStep({ recorded, effects }: ReplayedStep, nameOf: NameOf): string {
  const inputs = recorded.inputs as readonly (Input | RegisterInput)[];
  return [
    ...inputs.map((input) => `  ← ${describeInput(input, nameOf)}`),
    ...effects.map((effect) => `  → ${describeEffect(effect, nameOf)}`),
  ].join('\n');
}

function describeInput(input: Input | RegisterInput, nameOf: NameOf): string {
  switch (input.type) {
    case 'message':
      return `${input.message.type} from ${nameOf(input.message.from)} ${factsOf(input.message)}`;
    case 'persisted':
      return `write ${input.sequence} is durable`;
    case 'applied':
      return `applied up to entry ${input.index}`;
    case 'snapshotTaken':
      return `the snapshot of entry ${input.index}, ${input.data.length} bytes`;
    case 'snapshotStaged':
      return `the snapshot of entry ${input.index}, ${input.bytes} bytes, is in the storage`;
    case 'snapshotFailed':
      return `there is no space for the snapshot of entry ${input.index}`;
    case 'partStaged':
      return `${input.bytes} bytes of the snapshot of entry ${input.metadata.index} are durable`;
    case 'stateLoaded':
      return `the state of entry ${input.metadata.index} is loaded`;
    case 'request':
      return `request ${input.request}: ${input.operation.kind}`;
    case 'admitted':
      return `request ${input.request} is admitted`;
    case 'expire':
      return `request ${input.request} timed out`;
    case 'disk':
      return `the disk ${input.isShort ? 'is almost full' : 'has space again'}`;
    case 'links':
      return `links to ${input.linked.map(nameOf).join(', ') || 'nobody'}`;
    case 'level':
      return `${nameOf(input.member)} supports cluster versions up to ${input.level}`;
    case 'epoch':
      return `epoch ${input.epoch.number} of the registers`;
    case 'tick':
    case 'woke':
    case 'rested':
    case 'compact':
    case 'withdraw':
    case 'committed':
    case 'campaign':
    case 'hurry':
    case 'delivering':
    case 'supply':
    case 'roundTrip':
      return input.type;
  }
}

function describeEffect(effect: Effect | RegisterEffect, nameOf: NameOf): string {
  switch (effect.type) {
    case 'persist':
      return `write ${effect.sequence}: ${'entries' in effect ? entriesText(effect.entries) : `${effect.registers.length} registers`}`;
    case 'send': {
      const { message, awaits } = effect;
      const when = awaits === 0 ? '' : `, once write ${awaits} is durable`;
      return `${message.type} to ${nameOf(message.to)} ${factsOf(message)}${when}`;
    }
    case 'apply':
      return `apply ${entriesText(effect.entries)}`;
    case 'snapshot':
      return `take a snapshot of entry ${effect.index}`;
    case 'stagePart':
      return `store the part at byte ${effect.offset} of the snapshot of entry ${effect.metadata.index}`;
    case 'loadState':
      return `load the state of entry ${effect.metadata.index}`;
    case 'sendPart':
      return `${effect.bytes} stored bytes of the snapshot of entry ${effect.message.metadata.index}, from byte ${effect.message.offset} on, to ${nameOf(effect.message.to)}`;
    case 'restore':
      return `restore the snapshot of entry ${effect.snapshot.metadata.index}`;
    case 'reply':
      return `answer request ${effect.request}: ${effect.result.outcome}`;
    case 'admit':
      return `apply flow control to request ${effect.request}`;
    case 'lost':
      return `report request ${effect.request} as lost`;
    case 'ready':
      return `say that this replica is ready for epoch ${effect.epoch}`;
    case 'trace':
      return `trace: ${JSON.stringify(effect.event)}`;
  }
}

function factsOf(message: Message): string {
  const facts = Object.entries(messageFacts(message)).map(([what, value]) => `${what} ${String(value)}`);
  return `(${facts.join(', ')})`;
}

function entriesText(entries: readonly LogEntry[]): string {
  const [first] = entries;
  const last = entries.at(-1);
  if (first === undefined || last === undefined) return 'no entries';
  return first === last ? `entry ${first.index}` : `entries ${first.index} to ${last.index}`;
}

/** Describes the state of a node. */
export function describeState(
  { raft: image, registers }: Pick<ParsedRecording, 'raft' | 'registers'>,
  nameOf: NameOf,
): string {
  const raft = raftOf(image, RULES);
  const { entries, base } = image.log;
  const shown = entries.slice(-SHOWN_ENTRIES).map(({ index, term, payload }) => {
    const flags = [index <= raft.commitIndex && 'committed', index <= raft.disk.durableIndex && 'durable'];
    return `    ${index}  term ${term}  ${payload.kind}  ${flags.filter((flag) => flag !== false).join(', ')}`;
  });
  const progress = [...(raft.leadership?.progress ?? [])].map(
    ([id, { state, matchIndex, nextIndex }]) =>
      `    ${nameOf(id)}  ${state}  match ${matchIndex}  next ${nextIndex}`,
  );
  return [
    `  ${nameOf(raft.id)} is ${raft.role} in term ${raft.term}; leader ${raft.leader === null ? 'unknown' : nameOf(raft.leader)}, voted for ${raft.votedFor === null ? 'nobody' : nameOf(raft.votedFor)}`,
    `  committed ${raft.commitIndex}, applied ${raft.appliedIndex}, durable ${raft.disk.durableIndex}, compacted up to ${base.index}`,
    `  members ${allMembers(configurationInForce(raft).configuration)
      .map(({ name, kind }) => (kind === 'voter' ? name : `${name} (learner)`))
      .join(', ')}`,
    `  election timer ${raft.election.elapsedTicks} of ${raft.election.timeoutTicks} ticks; ${raft.requests.size} requests in progress`,
    `  log, the last ${shown.length} of ${entries.length} entries:`,
    ...shown,
    ...(progress.length > 0 ? ['  progress:', ...progress] : []),
    ...(registers === null ? [] : [registersText(registers)]),
  ].join('\n');
}

function registersText({
  epoch,
  state,
  held,
  operations,
}: NonNullable<ParsedRecording['registers']>): string {
  return `  registers: epoch ${epoch.number}, ready for ${state.ready}, sealed up to ${state.sealed}; ${held.length} keys, ${operations.underWay.length} operations in progress`;
}
