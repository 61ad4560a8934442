import type { RegisterMessage } from '../../../src/core/abd/message.ts';
import type { Found } from '../../../src/core/abd/register.ts';
import { describeInbox, sentence, wordsOf, type Output } from '../search/model.ts';
import { inputOf, type AbdEvent, type LogNode, type ReplicaNode } from './driver.ts';
import type { Fact } from './invariants.ts';

/** Runs the event, and describes it together with its consequences for the node. */
export function narrate(
  node: ReplicaNode | LogNode,
  event: AbdEvent,
  run: (node: ReplicaNode | LogNode, event: AbdEvent) => Output<AbdEvent, Fact>,
): string {
  if ('epochs' in node)
    return sentence(event.at, describeEvent(event), run(node, event).facts.flatMap(describeFact));
  const cause = event.kind === 'disk' ? describeWrite(node) : describeEvent(event);
  const queued = node.inbox.length;
  const unstored = node.writes.flatMap(({ registers }) => registers);
  const storing = secondPhases(node);
  const { facts } = run(node, event);
  const results =
    event.kind === 'crash'
      ? unstored.map((register) => `loses ${describeValue(register)}`)
      : describeInbox(queued, node.inbox.length);
  for (const [request, text] of secondPhases(node)) if (!storing.has(request)) results.push(text);
  return sentence(event.at, cause, [...results, ...facts.flatMap(describeFact)]);
}

/** By request, what each call in its second phase stores. */
function secondPhases({ image }: ReplicaNode): Map<number, string> {
  const phases = new Map<number, string>();
  for (const { request, operation, stored } of image?.operations.underWay ?? []) {
    const verb = operation.kind === 'read' ? 'write back' : 'write';
    if (stored !== null) phases.set(request, `starts to ${verb} ${describeValue(stored)}`);
  }
  return phases;
}

function describeWrite({ disk, writes: [write] }: ReplicaNode): string {
  const { ready, sealed } = write?.state ?? disk.state;
  const parts = write?.registers.map(describeValue) ?? [];
  if (sealed !== disk.state.sealed) parts.push(`its seal of epoch ${sealed}`);
  if (ready !== disk.state.ready) parts.push(`its readiness for epoch ${ready}`);
  return `stores ${parts.join(' and ') || 'its state'} on disk`;
}

function describeEvent(event: AbdEvent): string {
  const input = inputOf(event);
  switch (input?.type) {
    case 'request':
      if (input.operation.kind === 'read') return 'is asked to read';
      return `is asked to ${input.operation.value === null ? 'delete the value' : `write ${input.operation.value}`}`;
    case 'busy':
      return 'becomes busy';
    case 'message':
      return `receives ${input.message.from}'s ${describeMessage(input.message)}`;
    case 'epoch':
      return `learns of epoch ${input.epoch.number}`;
    case 'voters':
      return `changes the voters to ${input.voters.join(', ')}`;
    case 'command':
      return `records that another replica is ready for epoch ${input.command.number}`;
    case 'tick':
      return 'resends its unanswered messages';
    case 'expire':
      return 'reaches the deadline of a call';
    default:
      return 'crashes and restarts';
  }
}

function describeFact(fact: Fact): string[] {
  if (fact.kind === 'epoch') return [`starts epoch ${fact.epoch.number}`];
  if (fact.kind !== 'replied') return [];
  const { result } = fact;
  return [
    `tells its client "${result.outcome}"${result.outcome === 'ok' ? ` with the value ${String(result.value)}` : ''}`,
  ];
}

export function describeMessage(message: RegisterMessage): string {
  const name = `${wordsOf(message.type)} in epoch ${message.epoch}`;
  if (message.type === 'registerStore') return `${name} (${describeValue(message.register)})`;
  if (message.type === 'registerQueryResponse') return `${name} (${describeValue(message.held)})`;
  if (message.type === 'registerTransferResponse')
    return `${name} (${describeValue(message.registers[0] ?? null)})`;
  return name;
}

export function describeValue(found: Found | null): string {
  if (found === null) return 'no value';
  const { counter, writer, operation } = found.tag;
  return `value ${String(found.value)} with tag ${counter}·${writer}·${operation}`;
}
