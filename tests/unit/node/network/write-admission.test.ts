import { expect, it } from 'vitest';
import { WriteAdmission, type AdmissionDeps } from '../../../../src/node/network/write-admission.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { replicaOf } from '../../../support/resting-room.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

/** A link that is too far behind to start a preload. */
const CONGESTED = {
  hasFlowControl: true,
  windowBytes: 4096,
  backlogBytes: 1_000_000,
  preloads: { leftBytesOf: () => null },
} as unknown as ReturnType<AdmissionDeps['linkTo']>;

it(
  'a leader drops forwarded writes while 64 MiB are waiting, but never its own',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.openThree();
    const { raft } = replicaOf(a);
    const follower = replicaOf(b).raft.id;
    const admission = new WriteAdmission({
      clock: new ManualClock(),
      raft,
      pinger: { isReachable: () => false },
      isLocal: () => false,
      linkTo: () => CONGESTED,
    });
    const write = { kind: 'command', command: new Uint8Array(1024 * 1024), repeatable: true } as const;
    const offer = (origin = follower) => admission.offer(origin, write, () => expect.unreachable());
    const withdrawals = Array.from({ length: 65 }, () => offer());
    expect(withdrawals.indexOf(null)).toBe(64);
    withdrawals[0]?.();
    expect([offer(), offer(), offer(raft.id)].map((withdraw) => withdraw !== null)).toEqual([
      true,
      false,
      true,
    ]);
  }),
);
