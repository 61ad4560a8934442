import { RANGE_VERSION } from '../../../core/common/cluster-version.ts';
import { ANCESTORS_KEY } from '../contract/room-keys.ts';
import { parseAncestors } from '../contract/ancestors.ts';
import { REVISION_GAP } from '../contract/fingerprint.ts';
import type { DataCalls } from '../../../tab/data/calls/data-calls.ts';
import type { AppHandle } from '../member/app-handle.ts';

const TIMEOUT_MS = 30_000;

/**
 * Copies a room's list of ancestors (the rooms that it replaced through `startAnew`) into the replicated state.
 * Releases up to 0.6.0 kept that list only in `localStorage`.
 */
export class AncestorMigration {
  /** The term and value of the last attempted write, so that the same value is written at most once per term. */
  #attempt = '';

  constructor(private readonly calls: DataCalls) {}

  update(run: AppHandle | null): void {
    if (run?.status?.hasQuorum !== true || run.status.level < RANGE_VERSION) return;
    const { ancestors: stored = null, appliedIndex, term } = run.status;
    const known = parseAncestors(stored);
    if (known.length >= Math.floor(appliedIndex / REVISION_GAP)) return;
    const missing = run.lineage.allPredecessors
      .filter(({ secret }) => !known.some((each) => each.secret === secret))
      .map(({ secret, base }) => ({ secret, base }));
    const val = JSON.stringify([...missing.toReversed(), ...known]);
    const attempt = `${term} ${val}`;
    if (missing.length === 0 || attempt === this.#attempt) return;
    this.#attempt = attempt;
    void this.calls.write(
      [
        { op: 'ASSERT', key: ANCESTORS_KEY, val: stored },
        { op: 'SET', key: ANCESTORS_KEY, val },
      ],
      TIMEOUT_MS,
    );
  }
}
