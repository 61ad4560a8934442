import { expect, test } from 'vitest';
import { blobOf, filesOf, summaryOf, type MemoryBlob } from '../../../support/file-recipe.ts';
import { inTabs, type SimTabs } from '../../../support/sim-tabs.ts';

const MB = 2 ** 20;

/** The keys of a file, as the recipe stores it. */
const keyCountOf = (blob: MemoryBlob | null): number => (blob ? Math.ceil(blob.size / 49_152) + 1 : 0);

test(
  'another tab reads the same bytes and type, and a shorter version leaves no chunk behind',
  inTabs(async (tabs) => {
    const [first, second] = await tabs.gather('ab');
    const reader = await filesOf(first);
    const writer = await filesOf(second);
    for (const sizeBytes of [MB, 49_153, 49_152, 1, 0]) {
      const blob = blobOf(`image/x-${sizeBytes}`, sizeBytes);
      await writer.saveFile('photo', blob);
      expect(summaryOf(await reader.loadFile('photo'))).toBe(summaryOf(blob));
      expect(await first.cluster.entries({})).toHaveLength(keyCountOf(blob));
    }
    await writer.saveFile('photo', blobOf('image/png', 10));
    await writer.deleteFile('photo');
    await writer.deleteFile('photo');
    expect(await reader.loadFile('photo')).toBeNull();
    expect(await first.cluster.entries({})).toEqual([]);
  }),
);

test(
  'during two uploads at once, a reader gets only whole versions',
  inTabs(async (tabs) => {
    const [first, second, third] = await tabs.openThree();
    const ada = await filesOf(first);
    const bob = await filesOf(second);
    const reader = await filesOf(third);
    const old = blobOf('old', 100_000);
    const adas = blobOf('ada', 150_000);
    const bobs = blobOf('bob', 50_000);
    await ada.saveFile('photo', old);
    await ada.saveFile('photo/small', old);
    const uploads = Promise.all([ada.saveFile('photo', adas), bob.saveFile('photo', bobs)]);
    const reads = Array.from({ length: 50 }, (_, at) =>
      tabs.sleep(at * 20).then(() => reader.loadFile('photo')),
    );
    await uploads;
    const seen = (await Promise.all(reads)).map(summaryOf);
    expect(new Set(seen)).toEqual(new Set([old, adas, bobs].map(summaryOf)));
    expect(summaryOf(await reader.loadFile('photo'))).toBe(summaryOf(bobs));
    expect(summaryOf(await reader.loadFile('photo/small'))).toBe(summaryOf(old));
    expect(await first.cluster.entries({})).toHaveLength(keyCountOf(bobs) + keyCountOf(old));
  }),
);

/** Stores `old`, and lets the leader's tab upload some chunks of a further version. */
async function startUpload(tabs: SimTabs, old: MemoryBlob) {
  const [uploader, other] = await tabs.openThree();
  const files = await filesOf(other);
  await files.saveFile('photo', old);
  const outcome = (await filesOf(uploader)).saveFile('photo', blobOf('next', MB)).then(
    () => 'saved',
    () => 'failed',
  );
  const keyCount = async () => (await other.cluster.entries({}, { timeoutMs: 30_000 })).length;
  await tabs.until(async () => (await keyCount()) > keyCountOf(old) + 2);
  return { uploader, other, files, outcome, keyCount };
}

test(
  'a page crash during an upload keeps the old file, and the next page load removes the partial upload',
  inTabs(async (tabs) => {
    const old = blobOf('old', 100_000);
    const { uploader, files, keyCount } = await startUpload(tabs, old);
    uploader.tab.close();
    expect(summaryOf(await files.loadFile('photo'))).toBe(summaryOf(old));
    expect(await keyCount()).toBeGreaterThan(keyCountOf(old));

    const loaded = await tabs.open(tabs.openTab(uploader.tab.browser));
    await filesOf(loaded);
    // This request waits behind that of the clean-up.
    expect(await loaded.cluster.locks.request('files', keyCount)).toBe(keyCountOf(old));
    expect(summaryOf(await files.loadFile('photo'))).toBe(summaryOf(old));
  }),
);

test(
  'an upload that has lost its lock writes nothing more',
  inTabs(async (tabs) => {
    const { other, files, outcome, keyCount } = await startUpload(tabs, blobOf('old', 100_000));
    await other.cluster.locks.request('files', { steal: true }, () => undefined);
    const last = blobOf('last', 50_000);
    await files.saveFile('photo', last);
    expect(await outcome).toBe('failed');
    await tabs.sleep(10_000); // enough virtual time for the rest of that upload
    expect(summaryOf(await files.loadFile('photo'))).toBe(summaryOf(last));
    expect(await keyCount()).toBe(keyCountOf(last));
  }),
);
