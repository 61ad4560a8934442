import { RANGE_VERSION } from '../../src/core/common/cluster-version.ts';
import { encodeTransaction } from '../../src/core/kv/instruction.ts';
import { MARKS } from '../../src/rooms/library/contract/room-keys.ts';
import type { LogEntry, Payload } from '../../src/core/raft/log-entry.ts';
import { createRaft } from '../../src/core/raft/state.ts';
import { encodeEnvelope } from '../../src/core/session/envelope.ts';
import { APP_DEFAULTS } from '../../src/shared/config/node-config.ts';
import { CopyGuard } from '../../src/rooms/library/worker/copies/copy-guard.ts';
import { shortId } from '../../src/rooms/library/worker/copies/marks.ts';
import { encodeSummary } from '../../src/rooms/library/worker/copies/summary-codec.ts';
import { raftOptions } from '../../src/node/replica/options.ts';
import { createState } from '../../src/node/replica/replica.ts';
import { id } from './core-cluster.ts';
import { ManualClock } from './manual-clock.ts';

/** A leader's mark, or a write of a user. */
export type Step = readonly [term: number, run: number, voters?: string] | 'write';

function put(key: string, val: string): Payload {
  const command = encodeEnvelope({ kind: 'plain', command: encodeTransaction([{ op: 'SET', key, val }]) });
  return { kind: 'command', command, timeMs: 0 };
}

/** The disk of a cluster with the voters A, B and C. The steps follow a common mark, from index 4 on. */
export function markedLog(steps: readonly Step[], commitIndex = 3 + steps.length) {
  const members = ['A', 'B', 'C'].map((name) => ({ id: id(name), name, kind: 'voter' as const }));
  const configuration = { members, outgoing: null, namesAssigned: 3 };
  const entries: LogEntry[] = [
    { index: 1, term: 1, payload: { kind: 'configuration', configuration } },
    { index: 2, term: 1, payload: { kind: 'level', level: RANGE_VERSION } },
  ];
  let term = 1;
  for (const step of [[2, 1], ...steps] as Step[]) {
    let payload = put('key', 'value');
    if (step !== 'write') {
      [term] = step;
      const voters = Array.from(step[2] ?? '', (name) => shortId(id(name)));
      payload = put(MARKS + String(term), [term, step[1], ...voters].join(' '));
    }
    entries.push({ index: entries.length + 1, term, payload });
  }
  return { hardState: { term, votedFor: null, commitIndex }, snapshot: null, entries };
}

/** The guard of a node with such a disk. */
export class GuardedNode {
  readonly clock = new ManualClock();
  readonly raft;
  readonly guard: CopyGuard;
  /** The link of each summary that it has sent. */
  readonly told: string[] = [];
  hasWithdrawn = false;

  constructor(name: string, ...log: Parameters<typeof markedLog>) {
    this.raft = createRaft(raftOptions(id(name), APP_DEFAULTS, 1), markedLog(...log));
    const driver = { withdraw: () => (this.hasWithdrawn = true) } as never;
    const { raft, clock } = this;
    this.guard = new CopyGuard({ ...createState(), raft, clock, driver, run: 1, onChange: () => undefined });
  }

  open(link: string, name: string): void {
    this.guard.onOpen(link, id(name), () => this.told.push(link) > 0);
  }

  hear(link: string, { guard }: GuardedNode): void {
    this.guard.onSummary(link, encodeSummary(guard.own.summaryFor(this.raft.id, guard.isAbandoned)));
  }

  meet(link: string, name: string, ...log: Parameters<typeof markedLog>): void {
    this.open(link, name);
    this.hear(link, new GuardedNode(name, ...log));
    this.guard.onGreeted(link);
  }
}
