import { expect, it, vi } from 'vitest';
import { MAX_STATE_BYTES } from '../../../../src/core/raft/log-entry.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

vi.mock('../../../../src/core/raft/log-entry.ts', async (original) => ({
  ...(await original<object>()),
  MAX_STATE_BYTES: 600_000,
}));

const VALUE = 'x'.repeat(50_000);

it(
  'a backup restores a cluster that concurrent writes have filled beyond its limit',
  inTabs(async (tabs) => {
    const [{ cluster }, ...followers] = await tabs.openThree();
    for (let key = 0; key < 11; key += 1) await cluster.put(`early/${key}`, VALUE);
    await tabs.sleep(1000);
    await Promise.all(followers.map((each, key) => each.cluster.put(`late/${key}`, 'x'.repeat(45_000))));
    const values = (await cluster.entries()).map(({ value }) => value);
    expect(values.join('').length).toBeGreaterThan(MAX_STATE_BYTES);

    const restored = await tabs.openTab().createCluster({ app: 'test', from: await cluster.export() });
    expect((await restored.entries()).map(({ value }) => value)).toEqual(values);
    await expect(restored.put('more', VALUE)).rejects.toMatchObject({ code: 'too-large' });
    await restored.delete({ prefix: 'early/' });
    await restored.put('more', VALUE);
  }),
);

it(
  'a file with more data than any cluster can hold is rejected',
  inTabs(async (tabs) => {
    const records = Array.from({ length: 17 }, (_, key) => ({ key: String(key), value: VALUE }));
    const header = { format: 'tabraft-backup', version: 1, app: 'test' };
    const from = new Blob([JSON.stringify([header, ...records, { end: true, keys: records.length }])]);
    await expect(tabs.openTab().createCluster({ app: 'test', from })).rejects.toThrow(
      'larger than a cluster may be',
    );
  }),
);
