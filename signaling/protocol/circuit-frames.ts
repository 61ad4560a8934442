/**
 * The binary frames of the relay: one byte with the length of a peer id, that id in ASCII, and a payload. A page names
 * the receiver, and the server replaces that id with the sender's. Only the two pages can read the payload
 * (`src/tab/mesh/paths/circuit.ts`).
 *
 * An empty payload closes the circuit between the two pages. The server responds with one if it drops a frame.
 */

/** A peer link's frame has up to 64 KiB. The extra bytes are for the id, headers and authentication tag. */
export const MAX_CIRCUIT_FRAME_BYTES = 64 * 1024 + 256;

export function writeCircuitFrame(peer: string, payload: Uint8Array): Uint8Array<ArrayBuffer> {
  const frame = new Uint8Array(1 + peer.length + payload.length);
  frame[0] = peer.length;
  for (let at = 0; at < peer.length; at += 1) frame[1 + at] = peer.charCodeAt(at);
  frame.set(payload, 1 + peer.length);
  return frame;
}

/** Does not check the id, because the id of a corrupt frame matches no peer. */
export function readCircuitFrame<B extends ArrayBufferLike>(
  frame: Uint8Array<B>,
): { readonly peer: string; readonly payload: Uint8Array<B> } {
  const end = 1 + (frame[0] ?? 0);
  return { peer: String.fromCharCode(...frame.subarray(1, end)), payload: frame.subarray(end) };
}
