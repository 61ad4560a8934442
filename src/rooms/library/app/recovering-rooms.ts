import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { Catalog } from '../../../tab/supervisor/platform.ts';

/**
 * Decides which rooms a deletion affects while a recovery call moves the tab. The call may store and list a room after
 * the deleting tab has erased it, so this tab must erase it again.
 */
export class RecoveringRooms {
  readonly #deletedIds = new Set<string>();
  /** The secrets in the catalog when the call began, or null if the catalog could not be read. */
  readonly #listed: Promise<string[] | null>;

  /** `origin` is the room in which the call begins. */
  constructor(
    readonly origin: ClusterKeys,
    catalog: Pick<Catalog, 'list'>,
  ) {
    this.#listed = catalog.list().then(
      (entries) => entries.map(({ secret }) => secret),
      () => null,
    );
  }

  onDeletion(clusterId: string): void {
    this.#deletedIds.add(clusterId);
  }

  /**
   * Whether the room must be erased. A destination that the call has added to the browser is deleted with the origin. A
   * room that was already listed is not, because it may have writes and tabs of its own.
   */
  async isDeleted({ clusterId, secret }: ClusterKeys): Promise<boolean> {
    const isNew = (await this.#listed)?.includes(secret) === false;
    return this.#deletedIds.has(clusterId) || (isNew && this.#deletedIds.has(this.origin.clusterId));
  }
}
