import type { KeyRange } from '../../../../../core/kv/range.ts';
import type { ItemView } from '../../../../../node/contract/item-view.ts';
import { showsValue } from '../../../../../node/contract/key-filter.ts';
import type { ReadRequest } from '../../protocol/messages.ts';
import { REQUEST_COST, type SessionContext } from './session-context.ts';

interface KeyRead {
  readonly id: number;
  readonly key: string;
  readonly isLocal: boolean;
}

/** Serves one guest's `get` and `entries`. */
export class ReadHandler<V> {
  /** The queued single-key reads. One task serves them all with a single read from the node. */
  readonly #keyReads: KeyRead[] = [];

  constructor(private readonly session: SessionContext<V>) {}

  get waitingReads(): number {
    return this.#keyReads.length;
  }

  handle({ id, of, isLocal }: ReadRequest): void {
    if (typeof of === 'string') this.#readKey({ id, key: of, isLocal });
    else this.#readRange(id, of, isLocal);
  }

  #readKey(read: KeyRead): void {
    const { session } = this;
    session.charge(REQUEST_COST.keyRead);
    if (!session.authorize(read.id, [{ key: read.key }])) return;
    const hasTask = this.#keyReads.length > 0;
    this.#keyReads.push(read);
    if (!hasTask) session.enqueue(() => this.#respondToKeyReads());
  }

  async #respondToKeyReads(): Promise<void> {
    const reads = this.#keyReads.splice(0);
    const keys = reads.map(({ key }) => key);
    // A linearizable read also satisfies the local reads in the batch.
    const isLocal = reads.every((read) => read.isLocal);
    const found = await this.#readAllowed(keys, isLocal);
    const respond = ({ id, key }: KeyRead): Promise<void> => {
      const item = found.find((each) => each.key === key);
      return this.session.send({ type: 'result', id, items: item === undefined ? [] : [item] });
    };
    await Promise.all(reads.map(respond));
  }

  #readRange(id: number, range: KeyRange, isLocal: boolean): void {
    const { session } = this;
    session.charge(REQUEST_COST.rangeRead);
    if (!session.authorize(id, [{ range }])) return;
    session.enqueue(async () => {
      const items = await this.#readAllowed(range, isLocal);
      await session.send({ type: 'result', id, items });
    });
  }

  /** Reads for an authorized request. Each returned key is checked again, so that a bug in one check leaks nothing. */
  async #readAllowed(of: readonly string[] | KeyRange, isLocal: boolean): Promise<ItemView[]> {
    const { member, permit } = this.session;
    const { data } = member;
    const consistency = isLocal ? 'local' : 'linearizable';
    const items = await data.withOwnTimeout((timeout) =>
      data.items(of, { consistency, timeout, withOwners: true }, 'apart'),
    );
    return items
      .filter(({ key, owner = 0 }) => permit.allows({ key }) && showsValue(permit.readable, key, owner !== 0))
      .map(({ key, value, revision, createdRevision, version }) => ({
        key,
        value,
        revision,
        createdRevision,
        version,
      }));
  }
}
