import { afterEach, describe, expect, it, vi } from 'vitest';
import type { MemberId } from '../../../../src/core/common/ids.ts';
import { deleteOpfsCluster, deleteOpfsMember, listOpfsMembers } from '../../../../src/node/storage/opfs.ts';
import { whyNoPrivateFiles } from '../../../../src/node/storage/private-files.ts';
import { deleteStoredTrace } from '../../../../src/instruments/trace/log/opfs-store.ts';

afterEach(() => {
  vi.unstubAllGlobals();
});

const CLUSTER = 'cluster-of-tests';
const MEMBER = 'member-A00000000' as MemberId;

/** What Firefox does in a private window. */
function inPrivateWindow(): void {
  class FileSystemFileHandle {
    createSyncAccessHandle(): void {
      throw new Error('nobody gets a handle');
    }
  }
  vi.stubGlobal('FileSystemFileHandle', FileSystemFileHandle);
  const getDirectory = (): Promise<never> =>
    Promise.reject(new DOMException('Security error when calling GetDirectory', 'SecurityError'));
  vi.stubGlobal('navigator', { storage: { getDirectory } });
}

describe.each([
  ['a private window', inPrivateWindow, 'Security error when calling GetDirectory'],
  [
    'a browser without synchronous OPFS access',
    () => undefined,
    'its workers cannot write to private files synchronously',
  ],
])('in %s', (_, enter, why) => {
  it('listing and deleting find nothing, and do not throw', async () => {
    enter();
    vi.stubGlobal('indexedDB', { databases: () => Promise.resolve([{ name: 'tabraft-reserve' }]) });
    expect(await whyNoPrivateFiles()).toBe(why);
    expect(await listOpfsMembers(CLUSTER)).toEqual([]);
    await deleteOpfsMember({ clusterId: CLUSTER, memberId: MEMBER });
    await deleteOpfsCluster(CLUSTER);
    await deleteStoredTrace(CLUSTER, MEMBER);
  });
});
