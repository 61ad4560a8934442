import type { Reader, Writer } from '../../core/common/bytes.ts';
import { SessionMachine, type InnerMachine } from '../../core/session/machine.ts';

/**
 * The state machine of an imaginary later release. From its cluster version on, it has a field that the release before
 * it does not know. So an old node that continues has a different state.
 */
class LaterMachine extends SessionMachine {
  #applied = 0;

  constructor(
    inner: InnerMachine,
    private readonly laterLevel: number,
  ) {
    super(inner);
  }

  override apply(bytes: Uint8Array, index: number, timeMs: number): Uint8Array {
    if (this.at.clusterVersion >= this.laterLevel) this.#applied += 1;
    return super.apply(bytes, index, timeMs);
  }

  protected override writeSessions(writer: Writer): void {
    if (this.at.clusterVersion >= this.laterLevel) writer.integer(this.#applied);
    super.writeSessions(writer);
  }

  protected override readSessions(reader: Reader, clusterVersion: number): () => void {
    const applied = clusterVersion >= this.laterLevel ? reader.integer() : 0;
    const replaceSessions = super.readSessions(reader, clusterVersion);
    return () => {
      this.#applied = applied;
      replaceSessions();
    };
  }
}

export function laterMachineFrom(level: number): (inner: InnerMachine) => SessionMachine {
  return (inner) => new LaterMachine(inner, level);
}
