import { DecodeError, type Reader, type Writer } from '../../core/common/bytes.ts';

/**
 * Data that may travel with each message over one link, such as the clocks of the lab's traces. Both directions of a
 * link share one object.
 */
export interface LinkStamps<S> {
  /** Writes the stamp before a message that keeps its place in the order of its link. */
  write(writer: Writer, stamp: S | null): void;
  /** Called once the last written message is sent. The other side will read it before the next one. */
  onSent(): void;
  /** Writes the stamp before a message that others may overtake. Such a stamp depends on no other. */
  writeWhole(writer: Writer, stamp: S | null): void;
  /** Throws `DecodeError`. */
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
