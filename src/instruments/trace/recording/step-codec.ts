import type { RegisterInput } from '../../../core/abd/interface.ts';
import type { Reader, Writer } from '../../../core/common/bytes.ts';
import { OPERATION, readNextMessage, writeMessage } from '../../../core/message-codec.ts';
import type { CommandResponse, Input } from '../../../core/raft/interface.ts';
import { fromJson, toJson } from './plain.ts';

type AnyInput = Input | RegisterInput;

/**
 * The first byte of each encoded input. Frequent inputs have their own binary encoding, and all others use JSON.
 * Existing tags must never be reassigned.
 */
const TAGS = {
  json: 0,
  message: 1,
  command: 2,
  read: 3,
  applied: 4,
  persisted: 5,
  tick: 6,
  snapshot: 7,
  sessionCommand: 8,
} as const;

/** Disables the reader's length limit. This is safe because this process wrote the data itself. */
const ANY_LENGTH = Number.MAX_SAFE_INTEGER;

export function writeInput(writer: Writer, input: AnyInput): void {
  switch (input.type) {
    case 'tick':
      writer.byte(TAGS.tick);
      return;
    case 'persisted':
      writer.byte(TAGS.persisted);
      writer.integer(input.sequence);
      return;
    case 'message':
      // Fall back to JSON to preserve the `growth` field, which the driver adds and the message codec would omit.
      if (input.message.type === 'forwardRequest' && 'growth' in input.message.operation) break;
      writer.byte(TAGS.message);
      writeMessage(writer, input.message);
      return;
    case 'request':
      if (input.operation.kind === 'command' && input.operation.growth === undefined) {
        writer.byte('reportsLoss' in input ? TAGS.sessionCommand : TAGS.command);
        writer.integer(input.request);
        OPERATION.write(writer, input.operation);
        return;
      }
      if (input.operation.kind === 'read' && !('key' in input.operation)) {
        writer.byte(TAGS.read);
        writer.integer(input.request);
        return;
      }
      break;
    case 'snapshotTaken':
      writer.byte(TAGS.snapshot);
      writer.integer(input.index);
      writer.bytes(input.data);
      return;
    case 'applied':
      writer.byte(TAGS.applied);
      writer.integer(input.index);
      writer.integer((input.stateBytes ?? -1) + 1);
      writeResponses(writer, input.answers);
      return;
    default:
  }
  writer.byte(TAGS.json);
  writer.text(toJson(input));
}

/** Decodes one input. Byte arrays in the result may share memory with the reader's buffer. */
export function readInput(reader: Reader): AnyInput {
  const tag = reader.byte();
  switch (tag) {
    case TAGS.tick:
      return { type: 'tick' };
    case TAGS.persisted:
      return { type: 'persisted', sequence: reader.integer() };
    case TAGS.message:
      return { type: 'message', message: readNextMessage(reader) } as AnyInput;
    case TAGS.command:
      return { type: 'request', request: reader.integer(), operation: OPERATION.read(reader) };
    case TAGS.sessionCommand:
      return {
        type: 'request',
        request: reader.integer(),
        operation: OPERATION.read(reader),
        reportsLoss: true,
      };
    case TAGS.read:
      return { type: 'request', request: reader.integer(), operation: { kind: 'read' } };
    case TAGS.applied: {
      const index = reader.integer();
      const stateBytes = reader.integer() - 1;
      const size = stateBytes < 0 ? {} : { stateBytes };
      return { type: 'applied', index, answers: readResponses(reader), ...size };
    }
    case TAGS.snapshot:
      return { type: 'snapshotTaken', index: reader.integer(), data: reader.bytes(ANY_LENGTH) };
    default:
      return fromJson(reader.text(ANY_LENGTH)) as AnyInput;
  }
}

function writeResponses(writer: Writer, responses: readonly CommandResponse[]): void {
  writer.integer(responses.length);
  for (const { index, term, value } of responses) {
    writer.integer(index);
    writer.integer(term);
    writer.bytes(value);
  }
}

function readResponses(reader: Reader): CommandResponse[] {
  return Array.from({ length: reader.integer() }, () => ({
    index: reader.integer(),
    term: reader.integer(),
    value: reader.bytes(ANY_LENGTH),
  }));
}
