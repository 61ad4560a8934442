import { FIRST_CLUSTER_VERSION } from '../../core/common/cluster-version.ts';
import { encodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import type { Payload } from '../../core/raft/log-entry.ts';
import { encodeInSession, openingRequest } from '../../core/session/client.ts';

/** A session's id is the index of the entry that opens it, which follows the first configuration. */
const SESSION = 2;
const SESSION_TTL_MS = 30_000;
/** Longer than the strings in a reply from `SHORT_REPLY_VERSION` on. */
const LONG_VALUE = 'old '.repeat(30);

/**
 * Returns what earlier releases have logged after the first configuration. In each cluster version up to `lastVersion`,
 * a session writes a key and then fails a condition. It acknowledges no reply, so each upgrade has to carry them over.
 */
export function oldLog(lastVersion: number): Payload[] {
  const payloads: Payload[] = [
    { kind: 'command', command: openingRequest(SESSION_TTL_MS).command, timeMs: 0 },
  ];
  let sequence = 0;
  const write = (instruction: Instruction): void => {
    sequence += 1;
    const command = encodeInSession(
      { id: SESSION, sequence, lowestPending: 1 },
      encodeTransaction([instruction]),
    );
    payloads.push({ kind: 'command', command, timeMs: 0 });
  };
  for (let level = FIRST_CLUSTER_VERSION; level <= lastVersion; level += 1) {
    if (level > FIRST_CLUSTER_VERSION) payloads.push({ kind: 'level', level });
    write({ op: 'SET', key: `old/${level}`, val: String(level) });
    write({ op: 'ASSERT', key: `old/${level}`, val: LONG_VALUE });
  }
  return payloads;
}
