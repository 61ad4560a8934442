import { encoded, Reader } from '../../../../core/common/bytes.ts';
import type { CopySummary } from './comparison.ts';
import { MARKED_TERMS, type LeaderMark } from './marks.ts';

/**
 * Encodes the summary of its log that a node sends on a peer link, so that the other node can detect a conflicting
 * history. The index and term of each mark (a leader's first entry) are written as differences from the one before, to
 * save bytes.
 */
export function encodeSummary(summary: CopySummary): Uint8Array {
  return encoded((writer) => {
    const { term, commitIndex, lastIndex, lastTerm, lastWrite, votedTerm, storedIndex } = summary;
    for (const value of [term, commitIndex, lastIndex, lastTerm, lastWrite, votedTerm, storedIndex])
      writer.integer(value);
    writer.word(summary.run);
    writer.bool(summary.isAbandoned);
    writer.integer(summary.marks.length);
    let last = { index: 0, term: 0 };
    for (const mark of summary.marks) {
      writer.integer(mark.index - last.index);
      writer.integer(mark.term - last.term);
      writer.word(mark.run);
      last = mark;
    }
  });
}

/**
 * Decodes the output of `encodeSummary`, or throws a `DecodeError`. Trailing bytes are ignored, so that a later release
 * can add fields.
 */
export function decodeSummary(bytes: Uint8Array): CopySummary {
  const reader = new Reader(bytes);
  return {
    term: reader.integer(),
    commitIndex: reader.integer(),
    lastIndex: reader.integer(),
    lastTerm: reader.integer(),
    lastWrite: reader.integer(),
    votedTerm: reader.integer(),
    storedIndex: reader.integer(),
    run: reader.word() >>> 0,
    isAbandoned: reader.bool(),
    marks: readMarks(reader),
  };
}

/** Reads at most `MARKED_TERMS` marks. Each index and term is encoded as the difference from the previous mark's. */
function readMarks(reader: Reader): LeaderMark[] {
  const marks: LeaderMark[] = [];
  for (let left = reader.count(MARKED_TERMS); left > 0; left -= 1) {
    const { index = 0, term = 0 } = marks.at(-1) ?? {};
    marks.push({ index: index + reader.integer(), term: term + reader.integer(), run: reader.word() >>> 0 });
  }
  return marks;
}
