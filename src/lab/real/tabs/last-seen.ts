import * as v from 'valibot';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { Id } from '../../../tab/index.ts';
import type { BriefEntry } from '../../node/contract.ts';
import { stopped, type LiveNode } from '../../model/view.ts';
import { BriefEntrySchema, LiveNodeSchema, Time } from './messages.ts';

const KEY = STORAGE_KEYS.labLastSeen.key();

const SeenSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    clusterId: v.string(),
    nodes: v.array(v.object({ ...LiveNodeSchema, memberId: Id, at: Time, seq: v.number() })),
    entries: v.array(BriefEntrySchema),
  }),
);

interface Seen {
  readonly nodes: readonly LiveNode[];
  readonly entries: readonly BriefEntry[];
}

/**
 * Keeps the nodes' last reports while the tab reloads or its node restarts. No node ever reads them.
 *
 * They are in `sessionStorage`. `localStorage` would also inform new tabs, but would retain users' values after their
 * tabs close.
 */
export class LastSeen {
  constructor(
    private readonly storage: Pick<Storage, 'getItem' | 'setItem'>,
    private readonly clusterId: string,
  ) {}

  /** Returns nothing if there is no valid saved data for this cluster. The members' logs are then shown as unknown. */
  load(): Seen {
    const parsed = v.safeParse(SeenSchema, this.storage.getItem(KEY));
    if (!parsed.success || parsed.output.clusterId !== this.clusterId) return { nodes: [], entries: [] };
    const { nodes, entries } = parsed.output;
    return { nodes: nodes.map((node) => ({ ...stopped(node), isRemembered: true })), entries };
  }

  save({ nodes, entries }: Seen): void {
    this.storage.setItem(KEY, JSON.stringify({ clusterId: this.clusterId, nodes, entries }));
  }
}
