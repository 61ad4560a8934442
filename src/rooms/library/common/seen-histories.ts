import type { BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';
import { REVISION_GAP } from '../contract/fingerprint.ts';

/** Limits the record, which shares the `localStorage` quota with the app. The least recently extended go first. */
const MAX_HISTORIES = 64;
/** Ends the path of a replica's abandoned history. No room has this id, so no room continues that history. */
const ABANDONED = '!';

/** The ids of a room's ancestors, oldest first, followed by its own. Related rooms have the same first id. */
export type HistoryPath = readonly string[];

export interface SeenHistory {
  readonly path: HistoryPath;
  /** The highest revision that this browser has seen in the history. */
  readonly last: number;
}

/**
 * Records how far this browser has followed the histories that may share revision numbers with another: successors, and
 * replicas that it has abandoned (docs/decisions/recovery.md). A saved revision does not name its history. A watch
 * therefore starts over if the browser has reached that revision in another branch, even if the app saved it in this
 * one.
 */
export class SeenHistories {
  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    private readonly key: BrowserKey,
    /** Called for each change that `note` or `abandon` makes. */
    private readonly onExtended: (history: SeenHistory) => void = () => undefined,
  ) {}

  get paths(): HistoryPath[] {
    return this.#read().map(({ path }) => path);
  }

  /** Records a revision of a room. Lower revisions than any successor's need no record. */
  note(path: HistoryPath, revision: number): void {
    if (path.length > 1 && generationOf(revision) > 0) this.#extend(path, revision);
  }

  /** Records that the room's revisions up to `last` may mean other writes from now on. */
  abandon(path: HistoryPath, last: number): void {
    this.#extend([...path, ABANDONED], last);
  }

  /** The recorded histories in which this browser may have seen `revision`. */
  sourcesOf(revision: number): HistoryPath[] {
    return this.#read()
      .filter(({ last }) => revision <= last && generationOf(revision) === generationOf(last))
      .map(({ path }) => path);
  }

  /** Returns false if the record already covers the history. */
  add(history: SeenHistory): boolean {
    const all = this.#read();
    const kept = extended(all, history);
    if (kept === all) return false;
    this.storage.setItem(this.key, kept.map((each) => [each.last, ...each.path].join()).join(' '));
    return true;
  }

  #extend(path: HistoryPath, last: number): void {
    if (this.add({ path, last })) this.onExtended({ path, last });
  }

  #read(): SeenHistory[] {
    return (this.storage.getItem(this.key)?.split(' ') ?? []).map((text) => {
      const [last, ...path] = text.split(',');
      return { path, last: Number(last) };
    });
  }
}

/** Returns `all` itself if it already covers the history. */
export function extended(all: readonly SeenHistory[], { path, last }: SeenHistory): readonly SeenHistory[] {
  const known = all.find(
    (each) => each.path.join() === path.join() && generationOf(each.last) === generationOf(last),
  );
  if (last <= (known?.last ?? 0)) return all;
  return [...all.filter((each) => each !== known), { path, last }].slice(-MAX_HISTORIES);
}

/** Whether `other` is related to the room `own`, but is neither that room nor one of its ancestors. */
export function isOtherBranch(other: HistoryPath, own: HistoryPath): boolean {
  return other[0] === own[0] && other.some((id) => !own.includes(id));
}

/** Each recovery starts a new generation of revisions, which the rooms of earlier generations have not reached. */
function generationOf(revision: number): number {
  return Math.floor(revision / REVISION_GAP);
}
