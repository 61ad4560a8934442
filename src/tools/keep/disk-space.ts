import { statfsSync } from 'node:fs';
import type { KeptState } from './room-state.ts';

export type DiskSpace = 'enough' | 'low' | 'full';

const FULL_BYTES = 64e6;
/** The warning comes this much earlier: a share of a small disk, or a fixed amount of a large one. */
const WARNING_SHARE = 0.1;
const WARNING_BYTES = 2e9;

const DISK_FULL: KeptState = { state: 'disk-full', message: 'The profile’s disk is full, or nearly so.' };
const DISK_LOW: KeptState = {
  state: 'disk-low',
  message: 'The profile’s disk is filling up. The room still works. Free some space.',
};

export function diskSpaceOf(freeBytes: number, totalBytes: number): DiskSpace {
  if (freeBytes < FULL_BYTES) return 'full';
  return freeBytes < FULL_BYTES + Math.min(WARNING_SHARE * totalBytes, WARNING_BYTES) ? 'low' : 'enough';
}

export function diskSpaceAt(folder: string): DiskSpace {
  const { bavail, blocks, bsize } = statfsSync(folder);
  return diskSpaceOf(bavail * bsize, blocks * bsize);
}

/** A browser on a full disk fails in many ways, and few of them name the cause. A mere warning hides no other problem. */
export function withDiskSpace(seen: KeptState, space: DiskSpace): KeptState {
  if (space === 'full') return DISK_FULL;
  return space === 'low' && seen.state === 'ready' ? DISK_LOW : seen;
}
