import { readCircuitFrame, writeCircuitFrame } from './circuit-frames.ts';
import type { Connection } from './connection.ts';
import type { Rooms } from './rooms.ts';

const NOTHING = new Uint8Array();

/** Forwards the binary frames of circuits between the pages of a room (`circuit-frames.ts`). */
export class Relay {
  constructor(private readonly rooms: Rooms) {}

  forward(sender: Connection, frame: Buffer): void {
    if (sender.place === null) return;
    const { room, peer: from } = sender.place;
    const { peer: to, payload } = readCircuitFrame(frame);
    const receiver = this.rooms.find(room, to);
    if (receiver?.hasCircuits === true) receiver.socket.send(writeCircuitFrame(from, payload));
    else if (payload.length > 0) sender.socket.send(writeCircuitFrame(to, NOTHING));
  }
}
