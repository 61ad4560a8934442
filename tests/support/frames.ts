import { encoded } from '../../src/core/common/bytes.ts';
import { beginFrame, FrameKind, writePartHeader } from '../../src/node/transport/framing.ts';
import { MAX_FRAME_BYTES } from '../../src/node/transport/link.ts';

function frame(kind: FrameKind, body: Uint8Array): Uint8Array<ArrayBuffer> {
  return encoded((writer) => {
    beginFrame(writer, kind);
    writer.raw(body);
  });
}

export function helloFrame(body: Uint8Array): Uint8Array<ArrayBuffer> {
  return frame(FrameKind.hello, body);
}

/** The frames of the link's message `number`, each in a buffer of its own. */
export function framesOf(message: Uint8Array, number: number): Uint8Array<ArrayBuffer>[] {
  if (message.length + 2 <= MAX_FRAME_BYTES) return [frame(FrameKind.whole, message)];
  const partBytes = MAX_FRAME_BYTES - 8;
  const count = Math.ceil(message.length / partBytes);
  return Array.from({ length: count }, (_, position) =>
    encoded((writer) => {
      beginFrame(writer, position < count - 1 ? FrameKind.part : FrameKind.last);
      writePartHeader(writer, number, position);
      writer.raw(message.subarray(position * partBytes, (position + 1) * partBytes));
    }),
  );
}
