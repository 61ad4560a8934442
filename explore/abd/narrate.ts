import type { RegisterMessage } from '../../src/core/abd/message.ts';
import type { Found } from '../../src/core/abd/register.ts';
import { wordsOf } from '../search/model.ts';
import { inputOf, type AbdEvent } from './driver.ts';
import type { Fact } from './invariants.ts';

export function describeEvent(event: AbdEvent): string {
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
      return event.kind === 'crash' ? 'crashes and restarts' : 'completes a write to its disk';
  }
}

export function describeFact(fact: Fact): string[] {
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
  return `value ${String(found.value)} with tag ${found.tag.counter}·${found.tag.writer}`;
}
