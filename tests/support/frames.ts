import { encoded } from '../../src/core/common/bytes.ts';
import {
  beginFrame,
  FRAME_VERSIONS,
  FrameKind,
  framesOf as framesOfMessage,
} from '../../src/transport/framing.ts';

function frame(kind: FrameKind, body: Uint8Array): Uint8Array<ArrayBuffer> {
  return encoded((writer) => {
    beginFrame(writer, kind, FRAME_VERSIONS.newest);
    writer.raw(body);
  });
}

export function helloFrame(body: Uint8Array): Uint8Array<ArrayBuffer> {
  return frame(FrameKind.hello, body);
}

/** The frames of the link's message `number`, each in a buffer of its own. */
export function framesOf(message: Uint8Array, number: number): Uint8Array<ArrayBuffer>[] {
  return Array.from(framesOfMessage(message, number, FRAME_VERSIONS.newest), (part) => part.slice());
}
