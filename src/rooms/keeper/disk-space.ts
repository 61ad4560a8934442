import { statfsSync } from 'node:fs';
import type { KeptState } from './room-state.ts';

// `tabraft keep` watches the free space on the disk of its browser profile, and reports a shortage in the state of each
// room.

export type DiskSpace = 'enough' | 'low' | 'full';

const FULL_BYTES = 64e6;
/** Space is `low` below `FULL_BYTES` plus a margin: this fraction of the disk, capped at `WARNING_BYTES`. */
const WARNING_SHARE = 0.1;
const WARNING_BYTES = 2e9;

const DISK_FULL: KeptState = { state: 'disk-full', message: 'The profile’s disk is full or nearly full.' };
const DISK_LOW: KeptState = {
  state: 'disk-low',
  message: 'The profile’s disk is filling up. The room still works. Free some space.',
};

/** Classifies the free space. The `low` threshold is roughly where Chromium, by default, starts evicting site data. */
export function diskSpaceOf(freeBytes: number, totalBytes: number): DiskSpace {
  if (freeBytes < FULL_BYTES) return 'full';
  return freeBytes < FULL_BYTES + Math.min(WARNING_SHARE * totalBytes, WARNING_BYTES) ? 'low' : 'enough';
}

export function diskSpaceAt(folder: string): DiskSpace {
  const { bavail, blocks, bsize } = statfsSync(folder);
  return diskSpaceOf(bavail * bsize, blocks * bsize);
}

/**
 * A full disk replaces any state, because a browser then fails in many ways that do not name the cause. Low space
 * replaces only `ready`, so that the warning hides no other problem.
 */
export function withDiskSpace(seen: KeptState, space: DiskSpace): KeptState {
  if (space === 'full') return DISK_FULL;
  return space === 'low' && seen.state === 'ready' ? DISK_LOW : seen;
}
