import { assert } from '../../../core/common/assert.ts';
import { ANCESTORS_KEY, GUEST_KEYS_KEY } from '../contract/room-keys.ts';
import { PROFILES } from '../../../core/raft/profiles.ts';
import type { Rules } from '../../../core/raft/rules.ts';
import type { Raft } from '../../../core/raft/state.ts';
import type { StorageError, StoredState } from '../../../node/storage/storage.ts';
import type { CopyCalls, RoomApi, RoomConfig, RoomStatus } from '../contract/room-contract.ts';
import { createCopyCalls } from './copies/copy-calls.ts';
import { firstEntryOf } from './copies/marks.ts';
import { findNewerData } from './copies/newer-data.ts';
import { StoredCopies } from './copies/stored-copies.ts';
import type { NewerData } from '../../../node/operations/local-reads.ts';
import type { ExtendedNode, Instrumentation, NodeExtension } from '../../../node/network/extensions.ts';
import { NetworkedReplica } from '../../../node/network/networked-replica.ts';
import type { NodeOperations } from '../../../node/operations/node-operations.ts';
import type { Subscriptions } from '../../../node/operations/subscriptions.ts';
import type { RoomWorkerPlatform } from './platform/platform.ts';
import type { BootstrapState } from '../../../node/replica/bootstrap-state.ts';
import type { Replica } from '../../../node/replica/replica.ts';
import type { QuotaState } from '../../../node/space/space.ts';
import type { HostedParts, HostedReplica } from '../../../node/worker-main.ts';
import { RoomHooks } from './room-hooks.ts';

export type RoomParts = HostedParts<RoomConfig, RoomWorkerPlatform>;

/** Makes a node a member of a room. */
class RoomExtension implements NodeExtension {
  readonly profile = PROFILES.room;
  // Store the commit index on close. Otherwise a leader with restored storage could overwrite this replica's last
  // writes.
  readonly flushesOnClose = true;
  hooks: RoomHooks | null = null;
  unreadableSiblings: readonly string[] = [];

  constructor(private readonly parts: RoomParts) {}

  rules(raft: () => Raft, run: number): Partial<Rules> {
    return {
      firstEntry: () => firstEntryOf(raft(), run),
      entryBeforeEviction: (absent) => this.hooks?.departures.absences.entryFor(absent) ?? null,
      allowedAbsenceTicks: (usual) => this.hooks?.departures.keepers.allowedAbsenceTicks(usual) ?? usual,
    };
  }

  async findNewerData(stored: StoredState): Promise<NewerData | null> {
    const { platform, clusterId, config, memberId, otherMembers = [], seenWrites } = this.parts;
    if (seenWrites === undefined) return null;
    const copies = new StoredCopies(platform, clusterId, config.storage.kind);
    const { newer, unreadable } = await findNewerData(copies, stored, { memberId, otherMembers, seenWrites });
    this.unreadableSiblings = unreadable;
    return newer;
  }

  attach(node: ExtendedNode): RoomHooks {
    this.hooks = new RoomHooks(this.parts, node);
    return this.hooks;
  }
}

/** The node in an app's worker: a `NetworkedReplica` with the room's extension, status and calls. */
export class RoomNode implements HostedReplica<RoomStatus> {
  readonly core: Replica;
  readonly operations: NodeOperations;
  readonly subscriptions: Subscriptions;
  readonly copyCalls: CopyCalls;

  /** Only the test kits pass `instruments`. */
  static async start<S>(parts: RoomParts, instruments: Instrumentation<S> | null = null): Promise<RoomNode> {
    const extension = new RoomExtension(parts);
    const node = await NetworkedReplica.start(parts, instruments, extension);
    assert(extension.hooks !== null, 'a node that has started has attached its extension');
    return new RoomNode(node, extension.hooks, extension.unreadableSiblings, parts.platform);
  }

  private constructor(
    private readonly node: NetworkedReplica<unknown>,
    private readonly hooks: RoomHooks,
    private readonly unreadableSiblings: readonly string[],
    platform: RoomWorkerPlatform,
  ) {
    this.core = node.core;
    this.operations = node.operations;
    this.subscriptions = node.subscriptions;
    this.copyCalls = createCopyCalls(node, hooks.guard, hooks.copies, platform);
  }

  get urgentStatusKey(): string {
    return `${this.node.urgentStatusKey} ${this.hooks.departures.version} ${this.#hasGuestKeys}`;
  }

  get stateBytes(): number {
    return this.node.stateBytes;
  }

  get #hasGuestKeys(): boolean {
    return this.core.values.item(GUEST_KEYS_KEY) !== null;
  }

  status(): RoomStatus {
    const status = this.node.status();
    const { unreadableSiblings } = this;
    const ancestors = this.core.values.get(ANCESTORS_KEY);
    return {
      ...this.hooks.extend(status),
      ...(unreadableSiblings.length > 0 && { unreadableSiblings }),
      ...(ancestors !== null && { ancestors }),
      ...(this.#hasGuestKeys && { hasGuestKeys: true }),
    };
  }

  readonly handOver: RoomApi['handOver'] = (...given) => this.hooks.departures.handOver(...given);

  get checkedCopies(): readonly string[] {
    return this.hooks.departures.checkedCopies;
  }

  bootstrapState(): BootstrapState | null {
    return this.node.bootstrapState();
  }

  setQuota(quota: QuotaState): void {
    this.node.setQuota(quota);
  }

  fail(error: StorageError): void {
    this.node.fail(error);
  }

  close(): Promise<void> {
    return this.node.close();
  }
}
