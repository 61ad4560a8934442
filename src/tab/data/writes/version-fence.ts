import { encodeCondition, type Instruction } from '../../../core/kv/instruction.ts';
import { changesKeys, isEphemeral } from '../../../core/kv/ops.ts';
import { boundsOfPrefix } from '../../../core/kv/range.ts';
import { ACTIONS_VERSION_KEY, VERSION_MARKERS, versionMarkerOf } from '../../../core/kv/reserved.ts';
import type { WriteResult } from '../../../shared/base/results.ts';
import { ClusterError } from '../../api/cluster-error.ts';

/** A condition that precedes a write's own, and that is false once the room has a newer version of the app. */
export interface Fence {
  /** The encoded condition. */
  readonly condition: Uint8Array;
  /** How the node's reason starts if the condition is false (`page-write.ts`). A response has no field for its key. */
  readonly reason: string;
}

/** The code of a write that may have failed because of its fence. Such a write has changed nothing. */
export const FENCED = 'fenced';

/** Requires that the room's version is exactly `stored`, or that it has none if that is null. */
export function fenceAt(stored: string | null): Fence {
  const condition = encodeCondition({ op: 'ASSERT', key: ACTIONS_VERSION_KEY, val: stored });
  return { condition, reason: `"${ACTIONS_VERSION_KEY}" is ` };
}

/** Requires that no higher version has left a marker. Unlike `fenceAt`, it holds while the room rises to `version`. */
function fenceUpTo(version: number): Fence {
  const higher = { from: versionMarkerOf(version + 1), to: boundsOfPrefix(VERSION_MARKERS).to };
  const condition = encodeCondition({ op: 'ASSERT_RANGE', key: '', ...higher, count: 0, revision: 0 });
  return { condition, reason: 'A range of keys has changed' };
}

/** Gives a result the code `FENCED` if `fence` may be the condition that has failed. */
export function markIfFenced(result: WriteResult, fence: Fence): WriteResult {
  if (result.outcome === 'ok' || result.code !== 'assertion') return result;
  return result.reason.startsWith(fence.reason) ? { ...result, code: FENCED } : result;
}

/** Keeps a page with an old version of the app from undoing a migration (docs/decisions/actions.md). */
export class VersionFence {
  /** Why this page must not make persistent writes, or null if it knows of no newer version. */
  outdatedMessage: string | null = null;
  /** Called when a write finds a higher version. It must set `outdatedMessage`. */
  onOutdated: (highest: number) => void = () => undefined;
  /** Null in a page without actions, which has no version. */
  #page: { readonly version: number; readonly isCurrent: boolean; readonly fence: Fence } | null = null;

  /** Sets this page's version, and the room's as far as the page knows it. */
  setVersions(version: number, highest: number): void {
    const isCurrent = version === highest;
    if (version === this.#page?.version && isCurrent === this.#page.isCurrent) return;
    this.#page = { version, isCurrent, fence: isCurrent ? fenceAt(String(version)) : fenceUpTo(version) };
  }

  /**
   * Returns the fence for a write of the app, or null if it needs none because it ends with the page. Throws if the page
   * already knows that it is outdated.
   */
  fenceFor(instructions: readonly Instruction[]): Fence | null {
    if (this.#page === null || !instructions.some(isPersistentChange)) return null;
    if (this.outdatedMessage !== null) throw new ClusterError('outdated', 'failed', this.outdatedMessage);
    return this.#page.fence;
  }

  /** Returns the fence for another attempt, given the room's stored version. Throws if the page is outdated. */
  renew(instructions: readonly Instruction[], stored: string | null): Fence {
    if (stored !== null && Number(stored) > (this.#page?.version ?? Infinity))
      this.onOutdated(Number(stored));
    this.fenceFor(instructions);
    return fenceAt(stored);
  }
}

function isPersistentChange(instruction: Instruction): boolean {
  return changesKeys(instruction) && !isEphemeral(instruction);
}
