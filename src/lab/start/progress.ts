import { STORAGE_KEYS } from '../../shared/base/storage-keys.ts';
import type { EvidenceVerdict } from './evidence.ts';

export const STEPS = ['tabs', 'write', 'fault', 'reload', 'check'] as const;
export type TourStep = (typeof STEPS)[number];

/** The tour's progress in one cluster. */
export interface TourProgress {
  readonly done: readonly TourStep[];
  /** The result of the most recent consistency test, or null if none has finished. */
  readonly verdict: EvidenceVerdict | null;
}

export const NO_PROGRESS: TourProgress = { done: [], verdict: null };

/** Each step has its own key, so that tabs never overwrite each other's progress. */
function keyOf(clusterId: string, part: TourStep | 'verdict'): string {
  return STORAGE_KEYS.labTour.key(clusterId, part);
}

/** Merges the progress stored by this browser's tabs into `known`. */
export function withStored(known: TourProgress, clusterId: string): TourProgress {
  return {
    done: STEPS.filter((step) => known.done.includes(step) || read(keyOf(clusterId, step)) === true),
    verdict: parseVerdict(read(keyOf(clusterId, 'verdict'))) ?? known.verdict,
  };
}

export function storeStep(clusterId: string, step: TourStep): void {
  write(keyOf(clusterId, step), true);
}

export function storeVerdict(clusterId: string, verdict: EvidenceVerdict): void {
  write(keyOf(clusterId, 'verdict'), verdict);
}

function parseVerdict(stored: unknown): EvidenceVerdict | null {
  const { end, isJudged, operations, faults, error } = (stored ?? {}) as Record<string, unknown>;
  if (end !== 'passed' && end !== 'inconclusive' && end !== 'failed') return null;
  if (typeof operations !== 'number' || typeof faults !== 'number') return null;
  return {
    end,
    isJudged: isJudged === true,
    operations,
    faults,
    error: typeof error === 'string' ? error : null,
  };
}

function read(key: string): unknown {
  try {
    return JSON.parse(localStorage.getItem(key) ?? 'null');
  } catch {
    return null; // storage is unavailable, or the value is not valid JSON
  }
}

function write(key: string, value: unknown): void {
  try {
    // Remove the old value first, so that it does not remain if storage is full and the write fails.
    localStorage.removeItem(key);
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    // Without storage, the progress lasts until the page is closed.
  }
}
