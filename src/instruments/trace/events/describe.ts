import type { MemberId } from '../../../core/common/ids.ts';
import type { MessageType } from '../../../core/message.ts';
import { oneLine } from '../../../shared/text/printable.mjs';
import type { MessageFacts, ModuleState, TraceEvent } from './event.ts';
import { startOf } from './facts.ts';

/** A node's name, or its id if it has no name. */
export type NameOf = (id: MemberId) => string;

/** Maps each node's id to the most recent name in its events. */
export class Names {
  readonly #names = new Map<MemberId, string>();

  add({ node, name }: Pick<TraceEvent, 'node' | 'name'>): void {
    if (name !== null) this.#names.set(node, name);
  }

  readonly of: NameOf = (id) => this.#names.get(id) ?? id;
}

const SHOWN_BODY_LENGTH = 120;

const ROLE_SENTENCES = {
  follower: 'follows',
  preCandidate: 'starts a pre-vote',
  candidate: 'campaigns',
  leader: 'leads',
} as const;

/** The type that a user's module gave a message. Null for any other message, and if the facts are missing. */
export function userTypeOf(message: MessageType, facts: MessageFacts | undefined): string | null {
  const type = facts?.['type'];
  return message === 'custom' && typeof type === 'string' ? oneLine(type) : null;
}

/** A message's type as fault rules select it, such as `heartbeat` or `custom:store`. */
export function messageName(message: MessageType, facts: MessageFacts | undefined): string {
  const type = userTypeOf(message, facts);
  return type === null ? message : `${message}:${type}`;
}

/** Lists a state's fields, as in "role: leader, term: 3". */
export function stateText(state: ModuleState): string {
  return oneLine(
    Object.entries(state)
      .map(([name, value]) => `${name}: ${value}`)
      .join(', '),
  );
}

/** Describes an event as a phrase to display after the node's name, such as "leads in term 3". */
export function describeTraceEvent(event: TraceEvent, nameOf: NameOf): string {
  switch (event.kind) {
    case 'start':
      if (event.isBare === true) return 'starts';
      return `starts: term ${event.term}, log up to ${event.lastIndex}, committed ${event.commitIndex}${event.snapshotIndex === 0 ? '' : `, snapshot up to ${event.snapshotIndex}`}`;
    case 'stop':
      return `stops: ${event.reason}`;
    case 'role':
      return `${ROLE_SENTENCES[event.role]} in term ${event.term}`;
    case 'leader':
      return event.leader === null
        ? `has no leader in term ${event.term}`
        : `recognizes ${nameOf(event.leader)} as the leader of term ${event.term}`;
    case 'vote':
      return `${event.preVote ? 'would vote' : 'votes'} for ${nameOf(event.candidate)} in term ${event.term}${event.preVote ? ' (pre-vote)' : ''}`;
    case 'send':
      return `sends ${messageName(event.message, event.facts)} to ${nameOf(event.to)}${factsText(event, nameOf)}`;
    case 'receive':
      return `receives ${messageName(event.message, event.facts)} from ${nameOf(event.from)}${factsText(event, nameOf)}`;
    case 'proxy':
      return `${messageName(event.message, event.facts)} to ${nameOf(event.to)} is ${event.act}`;
    case 'append':
      return `appends ${entriesText(event.first, event.first + event.terms.length - 1)}, term ${[...new Set(event.terms)].join(', ')}${periodText(event)}`;
    case 'truncate':
      return `truncates its log from entry ${event.from}`;
    case 'commit':
      return `commits up to ${event.to}${periodText(event)}`;
    case 'apply':
      return `applies ${entriesText(event.from, event.to)}${periodText(event)}`;
    case 'snapshot':
      return `${event.origin === 'taken' ? 'takes a snapshot' : 'installs a snapshot'} up to ${event.index}`;
    case 'configuration':
      return configurationText(event);
    case 'write':
      return `persists ${writtenText(event)} in ${event.ms.toFixed(1)} ms`;
    case 'invoke':
      return `receives a client request: ${operationsText(event)}`;
    case 'result':
      return `answers a client after ${timesText(event)}: ${operationsText(event)}: ${event.outcome}${event.reason === null ? '' : `, ${event.reason}`}`;
    case 'faults':
      return event.rules.length === 0
        ? 'has no fault rules'
        : `has the fault rules ${oneLine(event.rules.join(', '))}`;
    case 'paused':
      return 'is paused';
    case 'resumed':
      return 'resumes';
    case 'campaign':
      return 'is told to campaign';
    case 'gap':
      return `slept for ${(event.ms / 1000).toFixed(1)} s`;
    case 'quorum-lost':
      return `loses its quorum and steps down in term ${event.term}`;
    case 'transfer':
      return `transfers leadership to ${nameOf(event.to)}: ${event.outcome}`;
    case 'removed':
      return 'was removed from the cluster';
    case 'link':
      return `link to ${nameOf(event.peer)} is ${event.state}`;
    case 'refused':
      return `refuses ${event.what}${event.from === null ? '' : ` of ${nameOf(event.from as MemberId)}`}: ${event.reason}`;
    case 'error':
      return `error: ${event.message}`;
    case 'state':
      return `has the state ${stateText(event.fields) || '(none)'}`;
    case 'log':
      return `logs: ${oneLine(event.line)}`;
  }
}

/** A merged event has the time of its first part, so its later parts may follow events that are listed after it. */
function periodText({ mergedMs = 0 }: TraceEvent): string {
  return mergedMs > 0 ? `, over the next ${Math.ceil(mergedMs)} ms` : '';
}

function factsText({ message, facts }: TraceEvent & { kind: 'send' | 'receive' }, nameOf: NameOf): string {
  if (message === 'custom') {
    const { body } = facts;
    if (typeof body !== 'string') return '';
    return `: ${oneLine(startOf(body, SHOWN_BODY_LENGTH))}${body.length > SHOWN_BODY_LENGTH ? '…' : ''}`;
  }
  const said = Object.entries(facts).map(
    ([what, value]) => `${what} ${what === 'joiner' ? nameOf(value as MemberId) : String(value)}`,
  );
  return said.length === 0 ? '' : ` (${oneLine(said.join(', '))})`;
}

/**
 * Describes a storage write's contents. A write without entries or registers holds a term, vote, commit index
 * or snapshot, and is described as "its state".
 */
function writtenText({ entries, registers }: TraceEvent & { kind: 'write' }): string {
  const told = (count: number, one: string, more: string): string[] =>
    count === 0 ? [] : [`${count} ${count === 1 ? one : more}`];
  const counts = [...told(entries, 'entry', 'entries'), ...told(registers, 'register', 'registers')];
  return counts.length === 0 ? 'its state' : counts.join(' and ');
}

function entriesText(first: number, last: number): string {
  return first === last ? `entry ${first}` : `entries ${first} to ${last}`;
}

type Operations = TraceEvent & { kind: 'invoke' | 'result' };

function operationsText({ f, first, operations, keys }: Operations): string {
  const named = keys.map((key) => ` ${JSON.stringify(key)}`).join(',');
  const text = `${f}${named}${operations > keys.length && keys.length > 0 ? ', …' : ''}`;
  return operations === 1
    ? `${text} (operation ${first})`
    : `${text} (${operations} operations starting at ${first})`;
}

function timesText({ leastMs, mostMs }: TraceEvent & { kind: 'result' }): string {
  const least = leastMs.toFixed(1);
  const most = mostMs.toFixed(1);
  return least === most ? `${most} ms` : `${least} to ${most} ms`;
}

function configurationText({
  index,
  voters,
  learners,
  outgoing,
}: TraceEvent & { kind: 'configuration' }): string {
  const learning = learners.length === 0 ? '' : `, learners ${learners.join(', ')}`;
  const joint = outgoing === null ? '' : `, jointly with ${outgoing.join(', ')}`;
  return `uses configuration ${index}: voters ${voters.join(', ')}${learning}${joint}`;
}
