import { expect, it, vi } from 'vitest';
import { WriteAdmission, type AdmissionDeps } from '../../../../src/node/network/write-admission.ts';
import { encodeEnvelope } from '../../../../src/core/session/envelope.ts';
import type { Link } from '../../../../src/node/network/pacing.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { replicaOf } from '../../../support/resting-room.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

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

/** The admission of a sole voter whose partner is far behind. `admitted` lists the sizes of the admitted writes. */
async function withLaggingPartner(tabs: SimTabs) {
  const [a, b] = await tabs.gather('ab');
  const { raft } = replicaOf(a);
  const link = { ...CONGESTED, bytesInFlight: 0, drainedBytes: 0 };
  const clock = new ManualClock();
  const admission = new WriteAdmission({
    clock,
    raft,
    pinger: { isReachable: () => true },
    isLocal: (id) => id === raft.id,
    linkTo: (id) => (id === raft.id ? undefined : (link as Link)),
  });
  const admitted: number[] = [];
  const offer = (bytes: number, origin = raft.id): void => {
    const place = { session: 1, sequence: 1, lowestPending: 1 };
    const command = encodeEnvelope({ kind: 'session', ...place, command: new Uint8Array(bytes) });
    admission.offer(origin, { kind: 'command', command, repeatable: true }, () => admitted.push(bytes));
  };
  const drain = (bytes: number): number => {
    link.drainedBytes += bytes;
    admission.review();
    return admitted.length;
  };
  return { link, clock, admission, admitted, offer, drain, partner: replicaOf(b).raft.id };
}

it(
  'a sole voter delays its own small write for a lagging partner, but not the partner’s',
  inTabs(async (tabs) => {
    const { admission, admitted, offer, drain, partner } = await withLaggingPartner(tabs);
    offer(100);
    offer(10, partner);
    expect(admitted).toEqual([10]);
    drain(1000);
    expect([admitted, admission.isIdle]).toEqual([[10, 100], true]);
  }),
);

it(
  'a writer gets half of what a lagging link sends, and cannot save that up',
  inTabs(async (tabs) => {
    const { offer, drain } = await withLaggingPartner(tabs);
    for (let count = 0; count < 5; count += 1) offer(10_000);
    expect([drain(19_000), drain(2000), drain(20_000), drain(500_000)]).toEqual([0, 1, 2, 3]);
  }),
);

it(
  'a write waits for the quorum, although a learner could take it',
  inTabs(async (tabs) => {
    const [a, , , d] = await tabs.gather('abcd');
    const { raft } = replicaOf(a);
    const behind = { ...CONGESTED, bytesInFlight: 0, drainedBytes: 0 } as Link;
    const preloads = { leftBytesOf: () => 0 } as unknown as Link['preloads'];
    const admission = new WriteAdmission({
      clock: new ManualClock(),
      raft,
      pinger: { isReachable: (id) => id !== raft.id },
      isLocal: (id) => id === raft.id,
      linkTo: (id) => (id === replicaOf(d).raft.id ? { ...behind, backlogBytes: 0, preloads } : behind),
    });
    const write = { kind: 'command', command: new Uint8Array(2000), repeatable: true } as const;
    expect(admission.offer(raft.id, write, () => expect.unreachable())).not.toBeNull();
  }),
);

it(
  'a small write waits for a short backlog, and is preloaded only if that persists',
  inTabs(async (tabs) => {
    const { link, clock, offer, drain } = await withLaggingPartner(tabs);
    const start = vi.fn();
    Object.assign(link, { backlogBytes: 11_000, preloads: { leftBytesOf: () => null, start } });
    offer(2000);
    link.backlogBytes = 9000;
    expect(drain(2000)).toBe(1);
    link.backlogBytes = 11_000;
    offer(2000);
    expect(start).not.toHaveBeenCalled();
    clock.advance(500);
    drain(0);
    expect(start).toHaveBeenCalledOnce();
  }),
);
