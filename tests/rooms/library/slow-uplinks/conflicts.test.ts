import { expect, it } from 'vitest';
import { withActions, type ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { transactionOf } from '../../../support/large-transaction.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { MOBILE } from '../../../support/slow-room.ts';

const NEARBY = { networkMs: [15, 25] } as const;

/** Runs a transaction whose commit outlasts its claim, while `change` keeps writing a key that it reads. */
async function contend(tabs: SimTabs, { tab, cluster }: OpenTab, change: () => Promise<unknown>) {
  const rows = transactionOf(4).then;
  const report = { outcome: 'pending' as unknown, attempts: 0 };
  tab.browser.uplink.limit = { ...MOBILE, mbps: 0.3 };
  void cluster
    .runTransaction(async (tx) => {
      report.attempts += 1;
      await tx.get('note');
      for (const { put, value } of rows) tx.put(put, value);
    })
    .then(
      () => (report.outcome = 'ok'),
      (error: unknown) => (report.outcome = error),
    );
  while (report.outcome === 'pending' && report.attempts < 15) {
    await change();
    await tabs.sleep(2000);
  }
  return report;
}

it(
  'actions do not starve a large transaction from the executor’s tab',
  inTabs(async (tabs) => {
    const [executor, partner] = await tabs.gather('ab');
    const options = { version: 1, actions: { note: (tx: ActionScope<string>) => tx.put('note', 'x') } };
    await withActions(executor.cluster, options).run('note');
    const { run } = withActions(partner.cluster, options);
    expect(await contend(tabs, executor, () => run('note'))).toEqual({ outcome: 'ok', attempts: 2 });
  }, NEARBY),
);

it(
  'a large transaction that always conflicts times out, although its commits make progress',
  inTabs(async (tabs) => {
    const [writer, partner] = await tabs.gather('ab');
    const { outcome } = await contend(tabs, writer, () => partner.cluster.put('note', 'x'));
    expect(outcome).toMatchObject({ code: 'conflict', outcome: 'failed' });
    expect(await writer.cluster.entries({ prefix: 'row/' })).toEqual([]);
  }, NEARBY),
);
