import { DecodeError, type Reader, type Writer } from '../../core/common/bytes.ts';

/**
 * Encodes and decodes stamps: optional data attached to each message, such as the clocks for the lab's traces. One
 * instance serves both directions of a link.
 */
export interface LinkStamps<S> {
  /** Writes the stamp of a message that is sent immediately. The encoding may depend on previously sent stamps. */
  write(writer: Writer, stamp: S | null): void;
  /** Confirms that the stamp from the last `write` was sent, so that the next stamp may depend on it. */
  onSent(): void;
  /** Writes a self-contained stamp, for a queued message that other messages may overtake. */
  writeWhole(writer: Writer, stamp: S | null): void;
  /** Reads a message's stamp, or returns null if it has none. Throws `DecodeError` if the stamp is invalid. */
  read(reader: Reader): S | null;
}

const NO_STAMP = 0;

/** For nodes that keep no trace: one byte before each message marks the missing stamp. */
export const WITHOUT_STAMPS: LinkStamps<never> = {
  write: (writer) => writer.byte(NO_STAMP),
  onSent: () => undefined,
  writeWhole: (writer) => writer.byte(NO_STAMP),
  read(reader) {
    const form = reader.byte();
    if (form !== NO_STAMP)
      throw new DecodeError(`a message has a stamp of form ${form}, which this node does not read`);
    return null;
  },
};
