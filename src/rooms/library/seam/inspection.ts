/** The internal interface between an open cluster or guest and `tabraft/devtools`, in addition to the add-on seam. */

import { BYTES, JSON_CODEC } from '../../../tab/api/codec.ts';
import type { PathKind } from '../../../tab/net/path.ts';
import type { NodeHandle } from '../../../tab/supervisor/node-handle.ts';

/** The property that holds the interface. Increment the number after any change that the devtools depend on. */
export const INSPECTION: unique symbol = Symbol.for('tabraft/inspection/1');

/** Tracks open objects, so that the devtools find those that were created before they were mounted. */
export class OpenObjects<T extends object> {
  onAdded: ((object: T) => void) | null = null;
  /** The references are weak, because a closed object stays listed until the next one is added. */
  #objects: WeakRef<T>[] = [];

  constructor(private readonly isOpen: (object: T) => boolean) {}

  get all(): T[] {
    return this.#objects.flatMap((each) => each.deref() ?? []).filter(this.isOpen);
  }

  add<O extends T>(object: O): O {
    this.#objects = [...this.all, object].map((each) => new WeakRef(each));
    this.onAdded?.(object);
    return object;
  }
}

/** `text` also covers custom codecs. */
export type CodecKind = 'json' | 'bytes' | 'text';

export function kindOfCodec(codec: unknown): CodecKind {
  if (codec === JSON_CODEC) return 'json';
  return codec === BYTES ? 'bytes' : 'text';
}

export type InspectedRun = Pick<NodeHandle, 'connections' | 'hasNode' | 'memberId'>;

/** A guest's tab that this member serves. */
export interface ServedTab {
  readonly invitation: string;
  readonly guest: string;
  readonly path: PathKind;
}

export interface Inspection<Stream extends object> {
  readonly codec: CodecKind;
  /** This tab's connections between guests and members. */
  readonly streams: OpenObjects<Stream>;
}

export interface MemberInspection<Stream extends object> extends Inspection<Stream> {
  /** The nodes that this tab runs, including stand-ins. */
  readonly runs: OpenObjects<InspectedRun>;
  servedTabs(): ServedTab[];
}
