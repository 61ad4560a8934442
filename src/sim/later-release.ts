import type { Reader, Writer } from '../core/bytes.ts';
import { LEVEL } from '../core/cluster-version.ts';
import { SessionMachine, type InnerMachine } from '../core/session/machine.ts';

/**
 * A release that comes after this one. Some runs have tabs of both. From its level on, its state machine keeps something
 * that this release knows nothing of, so a node that goes on without it has another state.
 */

export const LATER_LEVEL = LEVEL + 1;

class LaterMachine extends SessionMachine {
  #applied = 0;

  override apply(bytes: Uint8Array, index: number, timeMs: number): Uint8Array {
    if (this.at.level >= LATER_LEVEL) this.#applied += 1;
    return super.apply(bytes, index, timeMs);
  }

  protected override writeSessions(writer: Writer): void {
    if (this.at.level >= LATER_LEVEL) writer.integer(this.#applied);
    super.writeSessions(writer);
  }

  protected override readSessions(reader: Reader, level: number): () => void {
    const applied = level >= LATER_LEVEL ? reader.integer() : 0;
    const replaceSessions = super.readSessions(reader, level);
    return () => {
      this.#applied = applied;
      replaceSessions();
    };
  }
}

export const createLaterMachine = (inner: InnerMachine): SessionMachine => new LaterMachine(inner);
