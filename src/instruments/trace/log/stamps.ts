import { DecodeError, type Reader, type Writer } from '../../../core/common/bytes.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { readMemberId, writeMemberId } from '../../../core/raft/entry-codec.ts';
import type { LinkStamps } from '../../../node/transport/stamps.ts';
import type { Stamp } from './tracer.ts';

const MAX_NODES = 128;

/**
 * The tag that starts each encoded stamp (a message's trace metadata). `none` means no stamp, `news` carries only the
 * changed components of the vector clock, and `whole` carries all of them.
 */
const FORMS = { none: 0, news: 1, whole: 2 } as const;

/**
 * Encodes the stamps (trace metadata) of the messages on one ordered link. Only the changed components of the vector
 * clock are sent, because the receiver already has the rest (Singhal and Kshemkalyani 1992). Each node's id is sent
 * once, and afterwards replaced by a small index.
 */
export class StampWriter {
  readonly #places = new Map<MemberId, number>();
  readonly #sent: number[] = [];
  /** The vector clock components in the last written stamp. `onSent` marks them as sent. */
  #written: (readonly [MemberId, number])[] = [];

  write(writer: Writer, stamp: Stamp | null): void {
    this.#written = [];
    writer.byte(stamp === null ? FORMS.none : FORMS.news);
    if (stamp === null) return;
    writeTimes(writer, stamp);
    const { nodes, counts } = stamp.clock;
    for (let at = 0; at < nodes.length; at += 1) {
      const node = nodes[at];
      const count = counts[at] ?? 0;
      if (node !== undefined && this.#isNews(node, count)) this.#written.push([node, count]);
    }
    writer.integer(this.#written.length);
    let named = this.#places.size;
    for (const [node, count] of this.#written) {
      const place = this.#places.get(node) ?? named;
      writer.integer(place);
      if (place === named) {
        writeMemberId(writer, node);
        named += 1;
      }
      writer.integer(count);
    }
  }

  /** Confirms that the last written stamp was sent, so that later stamps can omit what it contained. */
  onSent(): void {
    for (const [node, count] of this.#written) {
      let place = this.#places.get(node);
      if (place === undefined) this.#places.set(node, (place = this.#places.size));
      this.#sent[place] = count;
    }
  }

  #isNews(node: MemberId, count: number): boolean {
    const place = this.#places.get(node);
    // Omit a new node if it would exceed the receiver's limit of `MAX_NODES`.
    if (place === undefined) return this.#places.size + this.#written.length < MAX_NODES;
    return count > (this.#sent[place] ?? 0);
  }
}

/**
 * Writes a stamp with the whole vector clock, for a message that may arrive out of order. The stamp does not depend on
 * earlier ones, and later ones do not depend on it.
 */
export function writeWholeStamp(writer: Writer, stamp: Stamp | null): void {
  writer.byte(stamp === null ? FORMS.none : FORMS.whole);
  if (stamp === null) return;
  writeTimes(writer, stamp);
  const { nodes, counts } = stamp.clock;
  const told = nodes.slice(0, MAX_NODES);
  writer.integer(told.length);
  for (const [at, node] of told.entries()) {
    writeMemberId(writer, node);
    writer.integer(counts[at] ?? 0);
  }
}

function writeTimes(writer: Writer, { seq, time }: Stamp): void {
  writer.integer(seq);
  writer.integer(Math.round(time * 1000));
}

export class StampReader {
  readonly #nodes: MemberId[] = [];

  read(reader: Reader): Stamp | null {
    const form = reader.byte();
    if (form === FORMS.none) return null;
    if (form > FORMS.whole) throw new DecodeError(`${form} is not a known stamp format`);
    const seq = reader.integer();
    const time = reader.integer() / 1000;
    const nodes: MemberId[] = [];
    const counts: number[] = [];
    for (let left = reader.count(MAX_NODES); left > 0; left -= 1) {
      nodes.push(form === FORMS.whole ? readMemberId(reader) : this.#node(reader));
      counts.push(reader.integer());
    }
    return { seq, time, clock: { nodes, counts } };
  }

  #node(reader: Reader): MemberId {
    const place = reader.integer();
    if (place > this.#nodes.length || place >= MAX_NODES)
      throw new DecodeError(`a clock has the node ${place} of ${this.#nodes.length}`);
    const known = this.#nodes[place];
    if (known !== undefined) return known;
    const node = readMemberId(reader);
    this.#nodes.push(node);
    return node;
  }
}

/** Creates the stamp encoder and decoder for one peer link. */
export function traceStamps(): LinkStamps<Stamp> {
  const written = new StampWriter();
  const received = new StampReader();
  return {
    write: (writer, stamp) => written.write(writer, stamp),
    onSent: () => written.onSent(),
    writeWhole: writeWholeStamp,
    read: (reader) => received.read(reader),
  };
}
