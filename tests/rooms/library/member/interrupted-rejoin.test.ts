import { expect, it } from 'vitest';
import { APP_DEFAULTS } from '../../../../src/shared/config/node-config.ts';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const QUICK_REMOVAL = {
  config: { ...APP_DEFAULTS, timing: { ...APP_DEFAULTS.timing, removeLearnerMs: 20_000 } },
};

async function removeVisitor(tabs: SimTabs) {
  const [host, visitor] = await tabs.gather('ab');
  await visitor.cluster.put('key', 'value');
  // A learner's disk may lag behind its writes.
  await tabs.sleep(1000);
  visitor.tab.closeWithGoodbye();
  await tabs.until(() => host.cluster.status.members.length === 1);
  return { host, visitor };
}

it(
  'a rejoining tab can call startAnew() if its leader is lost before any entry arrives',
  inTabs(async (tabs) => {
    const { host, visitor } = await removeVisitor(tabs);
    const nodes: Raft[] = [];
    Object.assign(tabs.options, { onReplica: ({ raft }: { raft: Raft }) => nodes.push(raft) });
    const { cluster } = await tabs.open(visitor.tab);
    const knowsOnlyLeader = () => nodes.some(({ leader, log }) => leader !== null && log.lastIndex === 0);
    for (let ms = 0; ms < 5000 && !knowsOnlyLeader(); ms += 1) await tabs.sleep(1);
    host.tab.crash();
    await tabs.sleep(500);
    expect(knowsOnlyLeader()).toBe(true);

    await tabs.sleep(30_000);
    await cluster.startAnew();
    expect(await cluster.get('key')).toMatchObject({ value: 'value' });
  }, QUICK_REMOVAL),
);
