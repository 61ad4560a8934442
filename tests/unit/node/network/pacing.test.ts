import { beforeAll, expect, it } from 'vitest';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { isUplinkReady, type Link } from '../../../../src/node/network/pacing.ts';
import { replicaOf } from '../../../support/resting-room.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const READY = {
  hasFlowControl: true,
  isCongested: true,
  isStalled: false,
  isLocal: false,
  isReachable: true,
  windowBytes: 10_000,
  backlogBytes: 0,
};
const BEHIND = { ...READY, backlogBytes: 1 };

let raft: Raft;

beforeAll(
  inTabs(async (tabs) => {
    ({ raft } = replicaOf((await tabs.gather('Kab'))[0]));
  }),
);

it.each([
  ['proceeds if all links are ready', READY, READY, true],
  ['waits for a link that shares a full uplink', READY, BEHIND, false],
  [
    'proceeds if a ready link shows that the uplink is not full',
    { ...READY, isCongested: false },
    BEHIND,
    true,
  ],
  ['waits if no link is ready', { ...BEHIND, isCongested: false }, BEHIND, false],
  ['waits for a somewhat slower link', { ...READY, windowBytes: 100_000 }, BEHIND, false],
  ['does not wait for a much slower link', { ...READY, windowBytes: 110_000 }, BEHIND, true],
  ['does not wait for a stalled link', READY, { ...BEHIND, isStalled: true }, true],
  ['does not wait for an unreachable member', READY, { ...BEHIND, isReachable: false }, true],
  [
    'learns nothing from a link within the browser',
    { ...READY, isCongested: false, isLocal: true },
    BEHIND,
    false,
  ],
  [
    'learns nothing from a link without acks',
    { ...READY, isCongested: false, hasFlowControl: false },
    BEHIND,
    false,
  ],
])('a write %s', (_, first, second, isReady) => {
  for (const order of [
    [first, second],
    [second, first],
  ]) {
    const links = new Map<string, typeof READY | undefined>(
      raft.membership.linked.map((id, at) => [id, order[at]]),
    );
    const deps = {
      raft,
      pinger: { isReachable: (id: string) => links.get(id)?.isReachable === true },
      isLocal: (id: string) => links.get(id)?.isLocal ?? true,
      linkTo: (id: string) => links.get(id) as Link | undefined,
    };
    expect(isUplinkReady(deps, ({ backlogBytes }) => backlogBytes === 0)).toBe(isReady);
  }
});
