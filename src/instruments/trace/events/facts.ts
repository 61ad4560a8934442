import type { Message } from '../../../core/message.ts';
import type { MessageFacts } from './event.ts';

/** How much of a module's message a trace records. A longer one also has the fact `length`. */
const MAX_BODY_LENGTH = 4096;

/** Truncates a text without splitting a surrogate pair. */
export function startOf(text: string, length: number): string {
  return text.length <= length ? text : text.slice(0, length).replace(/[\ud800-\udbff]$/, '');
}

/**
 * Extracts the message fields that a trace records. Large fields, such as entries and values, are omitted or only
 * counted.
 */
export function messageFacts(message: Message): MessageFacts {
  switch (message.type) {
    case 'preVoteRequest':
    case 'voteRequest': {
      const { term, lastIndex, lastTerm } = message;
      return { term, lastIndex, lastTerm };
    }
    case 'preVoteResponse':
    case 'voteResponse':
      return { term: message.term, granted: message.granted };
    case 'appendRequest': {
      const { term, prevIndex, prevTerm, entries, commitIndex } = message;
      return { term, prevIndex, prevTerm, entries: entries.length, commitIndex };
    }
    case 'appendResponse': {
      const { term, result } = message;
      return result.kind === 'accepted'
        ? { term, accepted: true, matchIndex: result.matchIndex }
        : { term, accepted: false, hintIndex: result.hintIndex, hintTerm: result.hintTerm };
    }
    case 'heartbeat':
      return { term: message.term, commitIndex: message.commitIndex };
    case 'heartbeatResponse':
    case 'timeoutNow':
      return { term: message.term };
    case 'snapshotRequest': {
      const { term, metadata, offset, part } = message;
      return { term, index: metadata.index, offset, bytes: part.length, of: metadata.bytes };
    }
    case 'snapshotResponse':
      return { term: message.term, index: message.index, receivedBytes: message.receivedBytes };
    case 'forwardRequest':
      return { term: message.term, operation: message.operation.kind, attempt: message.attempt };
    case 'forwardResponse':
      return { term: message.term, outcome: message.result.outcome, attempt: message.attempt };
    case 'commitOffer':
      return { term: message.term, index: message.storedIndex };
    case 'readIndexRequest':
      return { term: message.term };
    case 'readIndexResponse':
      return { term: message.term, readIndex: message.readIndex };
    case 'joinRequest':
      return { term: message.term, joiner: message.joiner };
    case 'removedNotice':
      return { term: message.term, configurationIndex: message.configurationIndex };
    case 'registerQuery':
      return { epoch: message.epoch, key: message.key };
    case 'registerQueryResponse':
      return { epoch: message.epoch, counter: message.held?.tag.counter ?? null };
    case 'registerStore':
      return { epoch: message.epoch, key: message.register.key, counter: message.register.tag.counter };
    case 'registerStoreResponse':
      return { epoch: message.epoch };
    case 'registerTransferRequest':
      return { epoch: message.epoch };
    case 'registerTransferResponse':
      return { epoch: message.epoch, registers: message.registers.length, last: message.isLast };
    case 'custom':
      return {
        type: message.name,
        body: startOf(message.body, MAX_BODY_LENGTH),
        ...(message.body.length > MAX_BODY_LENGTH && { length: message.body.length }),
      };
    case 'ping':
    case 'pong':
      return { nonce: message.nonce };
  }
}
