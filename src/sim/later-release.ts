import type { Reader, Writer } from '../core/bytes.ts';
import { CLUSTER_VERSION } from '../core/cluster-version.ts';
import { SessionMachine, type InnerMachine } from '../core/session/machine.ts';

/**
 * The cluster version of an imaginary later release. Some runs have tabs of both releases. From this version on, the
 * state machine has a field that the current release does not know. So an old node that continues has a different
 * state.
 */

export const LATER_CLUSTER_VERSION = CLUSTER_VERSION + 1;

class LaterMachine extends SessionMachine {
  #applied = 0;

  override apply(bytes: Uint8Array, index: number, timeMs: number): Uint8Array {
    if (this.at.clusterVersion >= LATER_CLUSTER_VERSION) this.#applied += 1;
    return super.apply(bytes, index, timeMs);
  }

  protected override writeSessions(writer: Writer): void {
    if (this.at.clusterVersion >= LATER_CLUSTER_VERSION) writer.integer(this.#applied);
    super.writeSessions(writer);
  }

  protected override readSessions(reader: Reader, clusterVersion: number): () => void {
    const applied = clusterVersion >= LATER_CLUSTER_VERSION ? reader.integer() : 0;
    const replaceSessions = super.readSessions(reader, clusterVersion);
    return () => {
      this.#applied = applied;
      replaceSessions();
    };
  }
}

export const createLaterMachine = (inner: InnerMachine): SessionMachine => new LaterMachine(inner);
