import { DecodeError, encoded, Reader, sameBytes, type Writer } from '../common/bytes.ts';
import { MAX_TEXT_BYTES } from './limits.ts';

/** The kinds of check that can reject a transaction, apart from value comparisons. */
const MEASURES = ['revision', 'version', 'lock', 'session', 'room', 'range'] as const;
type Measure = (typeof MEASURES)[number];

/** Why a transaction was not applied: the first condition that failed. */
export type Rejection =
  | {
      readonly applied: false;
      readonly key: string;
      readonly expected: string | null;
      readonly actual: string | null;
    }
  /**
   * A check other than a value comparison failed. `measure` is `session` if the owning session has ended, `room` if
   * there are too many lock requests, and otherwise the kind of condition that failed.
   */
  | { readonly applied: false; readonly key: string; readonly measure: Measure; readonly actual: number };

/** The result of a transaction. Either all of it was applied, or a condition failed and only its `ELSE` branch was. */
export type MachineResult =
  | { readonly applied: true }
  | Rejection
  /** The command cannot be decoded. It changes nothing, on any node. */
  | { readonly applied: false; readonly malformed: string };

const TAGS = { applied: 0, refused: 1, malformed: 2, measured: 3 } as const;

/** The encoded result of every successful transaction. It is shared, so that callers can cache by identity. */
const APPLIED = Uint8Array.of(TAGS.applied);
export const APPLIED_RESULT: MachineResult = { applied: true };

/** Error messages show 60 characters of a string. The extra character reveals that the string was longer. */
const EXCERPT_LENGTH = 61;

/** Truncates a rejection's strings to what error messages show, because sessions and snapshots store results. */
export function shortened(result: MachineResult): MachineResult {
  if (result.applied || 'malformed' in result) return result;
  const key = excerpt(result.key);
  if ('measure' in result) return { ...result, key };
  const { expected, actual } = result;
  return {
    applied: false,
    key,
    expected: expected === null ? null : excerpt(expected),
    actual: actual === null ? null : excerpt(actual),
  };
}

/** Truncates a string to `EXCERPT_LENGTH`, keeping one more code unit if that would split a surrogate pair. */
function excerpt(text: string): string {
  const endsInPair = (text.codePointAt(EXCERPT_LENGTH - 1) ?? 0) > 0xffff;
  return text.slice(0, endsInPair ? EXCERPT_LENGTH + 1 : EXCERPT_LENGTH);
}

export function encodeResult(result: MachineResult): Uint8Array {
  return result.applied ? APPLIED : encodeFailure(result);
}

function encodeFailure(result: MachineResult & { applied: false }): Uint8Array {
  // Avoid `encodePooled`: a session may keep the result for an hour, which would keep the whole pooled buffer alive.
  return encoded((writer) => {
    if ('malformed' in result) {
      writer.byte(TAGS.malformed);
      writer.text(result.malformed);
    } else {
      writer.byte('measure' in result ? TAGS.measured : TAGS.refused);
      writeRejection(writer, result);
    }
  });
}

function writeRejection(writer: Writer, rejection: Rejection): void {
  writer.text(rejection.key);
  if ('measure' in rejection) {
    writer.byte(MEASURES.indexOf(rejection.measure));
    writer.integer(rejection.actual);
  } else {
    writer.textOrNull(rejection.expected);
    writer.textOrNull(rejection.actual);
  }
}

/** Throws `DecodeError`. */
export function decodeResult(bytes: Uint8Array): MachineResult {
  if (sameBytes(bytes, APPLIED)) return APPLIED_RESULT;
  const reader = new Reader(bytes);
  const result = readResult(reader, reader.byte());
  reader.end();
  return result;
}

function readResult(reader: Reader, tag: number): MachineResult {
  switch (tag) {
    case TAGS.applied:
      return APPLIED_RESULT;
    case TAGS.malformed:
      return { applied: false, malformed: reader.text(MAX_TEXT_BYTES) };
    case TAGS.refused:
      return readRejection(reader);
    case TAGS.measured: {
      const key = reader.text(MAX_TEXT_BYTES);
      const measure = MEASURES[reader.byte()];
      if (measure === undefined) throw new DecodeError('a result has a condition of unknown kind');
      return { applied: false, key, measure, actual: reader.integer() };
    }
    default:
      throw new DecodeError(`${tag} is not a kind of result`);
  }
}

function readRejection(reader: Reader): Rejection {
  const key = reader.text(MAX_TEXT_BYTES);
  const expected = reader.textOrNull(MAX_TEXT_BYTES);
  return { applied: false, key, expected, actual: reader.textOrNull(MAX_TEXT_BYTES) };
}
