import { afterEach, assert, describe, expect, it, vi } from 'vitest';
import type { Message } from '../../../../../src/core/message.ts';
import { LinkTable } from '../../../../../src/node/network/links.ts';
import type { IdleMessage } from '../../../../../src/rooms/library/worker/idle/idle-deps.ts';
import { ROUND_MS, WAKE_NONCE } from '../../../../../src/rooms/library/worker/idle/idle-node.ts';
import { isQuiescent, replicaOf, restsWithin, untilResting } from '../../../../support/resting-room.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';

const FAST = { networkMs: [2, 2], diskMs: [1, 1], portMs: [0, 0] } as const;

afterEach(() => void vi.restoreAllMocks());

const idOf = (each: OpenTab) => replicaOf(each).raft.id;
const isOfRound = (message: Message): message is IdleMessage => 'rest' in message;

/** Records the messages between the nodes, and can add one. */
class Wire {
  readonly #spy = vi.spyOn(LinkTable.prototype, 'send');

  get sent(): Message[] {
    return this.#spy.mock.calls.map(([message]) => message);
  }

  send(message: Message): void {
    const links = this.#spy.mock.contexts[this.sent.findLastIndex(({ from }) => from === message.from)];
    assert(links instanceof LinkTable);
    links.send(message, null);
  }
}

/** Whether all tabs rest at each moment of that time. */
async function restsFor(tabs: SimTabs, ms: number, all: readonly OpenTab[]): Promise<boolean> {
  const end = tabs.time.now + ms;
  await tabs.until(() => !all.every(isQuiescent) || tabs.time.now > end);
  return all.every(isQuiescent);
}

describe('a quiescent follower', () => {
  it.each([
    ['follows', 'its leader', 0, 0],
    ['ignores', 'its leader’s earlier term', 0, 1],
    ['ignores', 'a member that does not lead', 1, 0],
  ] as const)('%s a prepare-to-quiesce request from %s', (reaction, _, sender, termsAgo) =>
    inTabs(async (tabs) => {
      const wire = new Wire();
      const all = await tabs.gather('abc');
      await untilResting(tabs, all);
      const { id: to, term } = replicaOf(all[2]).raft;
      const rest = { term: term - termsAgo, index: 0, lease: 0 };
      wire.send({ type: 'ping', from: idOf(all[sender]), to, nonce: 99, rest });
      expect(await restsFor(tabs, 6000, all)).toBe(reaction === 'ignores');
      const pongs = wire.sent.filter(isOfRound).filter(({ type, nonce }) => type === 'pong' && nonce === 99);
      expect(pongs).toHaveLength(reaction === 'ignores' ? 0 : 1);
    }, FAST)(),
  );
});

it.each([
  ['leader', 0],
  ['follower', 1],
] as const)(
  'a room stays active while a %s’s disk is full, and becomes quiescent once there is space',
  (_, at) =>
    inTabs(async (tabs) => {
      const all = await tabs.gather('abc');
      const [a] = all;
      const { storage } = all[at].tab.browser;
      const isReported = ({ cluster }: OpenTab) =>
        cluster.status.message?.includes('almost out of storage space') === true;
      // A node sets its reserve of space aside after ten seconds. Without one, a full disk would stop it.
      await tabs.until(() => storage.usedBytes > 1e6);
      await untilResting(tabs, all);
      // The reserve must not fit again when a snapshot frees the log.
      storage.quotaBytes = storage.usedBytes / 2;
      await a.cluster.put('key', '1');
      await tabs.until(() => all.every(isReported));
      expect(await restsWithin(tabs, 30_000, a)).toBe(false);
      expect(all.every(isReported)).toBe(true);

      storage.quotaBytes = Infinity;
      await tabs.until(() => !all.some(isReported));
      expect(await untilResting(tabs, all)).toBeLessThan(6000);
    })(),
);

it(
  'a waking leader advances log time only by the time since its last ping round',
  inTabs(async (tabs) => {
    const all = await tabs.gather('abc');
    await untilResting(tabs, all);
    const { machine } = replicaOf(all[0]);
    const { timeMs } = machine;
    await tabs.sleep(2 * ROUND_MS + 1000);
    await all[0].cluster.put('key', '1');
    expect(machine.timeMs - timeMs).toBeCloseTo(1000, -2);
  }, FAST),
);

it(
  'a follower woken by its leader does not ping the other members to wake them',
  inTabs(async (tabs) => {
    const all = await tabs.gather('abc');
    await untilResting(tabs, all);
    const wire = new Wire();
    await all[0].cluster.put('key', '1');
    await untilResting(tabs, all);
    expect(wire.sent.filter((each) => each.type === 'ping' && each.nonce === WAKE_NONCE)).toEqual([]);
  }, FAST),
);
