import type { MemberId } from '../../core/common/ids.ts';
import {
  deleteStoredMember,
  hasStoredMember,
  listStoredMembers,
  openIndexedDbStorage,
} from '../storage/indexeddb/indexeddb.ts';
import { MemoryStorage } from '../storage/memory.ts';
import { deleteOpfsMember, listOpfsMembers } from '../storage/opfs.ts';
import { explained } from '../storage/opfs-layout.ts';
import { recordOpfsUse } from '../storage/opfs-use.ts';
import { whyNoPrivateFiles } from '../storage/private-files.ts';
import type { FreeSpace, Storage, StorageError } from '../storage/storage.ts';
import type { StorageKind } from '../contract/contract.ts';
import { loadOpfs } from './load-opfs.ts';

/**
 * Chooses a member's storage back end. A new member uses the configured back end. An existing member uses the one that
 * holds its data, even if the configuration has changed, because with an empty store it would forget its vote.
 */

export interface StoredIdentity {
  readonly clusterId: string;
  readonly memberId: MemberId;
}

export interface StoreHandlers {
  /** The browser has closed or deleted the storage. */
  onLost(error: StorageError): void;
  /** Called to free disk space when a write fails because the disk is full. */
  readonly freeSpace: FreeSpace;
  /** Reports the kind of storage that the member uses. */
  onKind?(kind: StorageKind): void;
  /** Tells the user about the choice of storage. */
  onNotice(level: 'info' | 'warning', text: string): void;
}

const NAMES = { indexeddb: 'IndexedDB', opfs: 'private files (OPFS)' } as const;

/**
 * Lists the stored members that this browser can run again. In-memory members are never included. `expected` is a member
 * that has been stored before. It is omitted only if `open()` confirms that it is gone.
 */
export async function listMembers(
  clusterId: string,
  configured: StorageKind,
  expected: string | null = null,
): Promise<string[]> {
  if (configured === 'memory') return [];
  const listed = (await Promise.all([listStoredMembers(clusterId), listOpfsMembers(clusterId)])).flat();
  if (expected === null || listed.includes(expected)) return listed;
  return (await hasStoredMember({ clusterId, memberId: expected })) ? [...listed, expected] : listed;
}

export async function openMember(
  identity: StoredIdentity,
  isNew: boolean,
  configured: StorageKind,
  handlers: StoreHandlers,
): Promise<Storage> {
  const kind = isNew ? await kindOfNew(configured, handlers) : await kindOf(identity, configured, handlers);
  handlers.onKind?.(kind);
  switch (kind) {
    case 'memory':
      return new MemoryStorage();
    case 'opfs': {
      const [{ openOpfsStorage }] = await Promise.all([explained(loadOpfs), recordOpfsUse()]);
      const { freeSpace } = handlers;
      return openOpfsStorage(identity, (error) => handlers.onLost(error), !isNew, undefined, freeSpace);
    }
    case 'indexeddb':
      return openIndexedDbStorage(identity, (error) => handlers.onLost(error), !isNew, handlers.freeSpace);
  }
}

/** Deletes a member from every kind of storage. */
export async function deleteMember(identity: StoredIdentity): Promise<void> {
  await deleteStoredMember(identity);
  await deleteOpfsMember(identity);
}

async function kindOfNew(configured: StorageKind, handlers: StoreHandlers): Promise<StorageKind> {
  if (configured !== 'opfs') return configured;
  const why = await whyNoPrivateFiles();
  if (why === null) return 'opfs';
  const text = `This browser cannot keep logs in private files (${why}). This tab uses IndexedDB instead.`;
  handlers.onNotice('warning', text);
  return 'indexeddb';
}

async function kindOf(
  { clusterId, memberId }: StoredIdentity,
  configured: StorageKind,
  handlers: StoreHandlers,
): Promise<'opfs' | 'indexeddb'> {
  const kind = (await listOpfsMembers(clusterId)).includes(memberId) ? 'opfs' : 'indexeddb';
  if (kind !== configured && configured !== 'memory') {
    const text = `This tab’s member was created in ${NAMES[kind]} and stays there. Only new members use ${NAMES[configured]}.`;
    handlers.onNotice('info', `${text} Wipe its storage to rejoin as a new member.`);
  }
  return kind;
}
