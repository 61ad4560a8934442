import type { MemberId } from '../../../core/common/ids.ts';
import type { KeyValueMachine } from '../../../core/kv/machine.ts';
import { ANCESTORS_KEY } from '../contract/room-keys.ts';
import type { Message } from '../../../core/message.ts';
import type { NodeStatus, SeenWrite } from '../../../node/contract/contract.ts';
import { isSkipped, parseAncestors } from '../contract/ancestors.ts';
import type { RoomHint, RoomStatus } from '../contract/room-contract.ts';
import { CopyGuard } from './copies/copy-guard.ts';
import { StoredCopies } from './copies/stored-copies.ts';
import { Departures } from './voters/departures.ts';
import { Quiescence } from './idle/quiescence.ts';
import type { ExtendedNode, ExtensionHooks } from '../../../node/network/extensions.ts';
import type { RunningParts } from '../../../node/network/networked-replica.ts';

/** Connects a node to the three mechanisms of a room: replica comparison, voter placement and idling. */
export class RoomHooks implements ExtensionHooks {
  readonly guard: CopyGuard;
  readonly copies: StoredCopies;
  readonly departures: Departures;
  readonly #quiescence: Quiescence;
  readonly #values: KeyValueMachine;

  constructor(
    private readonly parts: RunningParts,
    { core, pinger, links, admission, run, send, isBusy }: ExtendedNode,
  ) {
    const { platform, clusterId, config } = parts;
    const { clock } = platform;
    this.#values = core.values;
    this.guard = new CopyGuard({ ...core, clock, run, onChange: () => links.review() });
    this.copies = new StoredCopies(platform, clusterId, config.storage.kind);
    this.departures = new Departures({
      ...parts,
      core,
      pinger,
      admission,
      copies: this.copies,
      history: this.guard.own,
    });
    this.#quiescence = new Quiescence({
      ...core,
      clock,
      pinger,
      send,
      canQuiesce: (member) => links.capabilitiesOf(member)?.rests === true,
      isNeeded: () => isBusy() || this.departures.isBusy,
    });
  }

  get isAbandoned(): boolean {
    return this.guard.isAbandoned;
  }

  get isOutdated(): boolean {
    return this.guard.status?.isOutdated === true;
  }

  /** Adds the room's fields to the node's status. */
  extend(status: NodeStatus): RoomStatus {
    const { guard, departures } = this;
    return {
      ...status,
      // Users cannot remove a room's members, so report every removal as an automatic one.
      removedWhileAway: status.removed,
      voting: departures.status(),
      ...(guard.status !== null && { copies: guard.status }),
      ...departures.divergedSiblings,
      ...(guard.own.hasLostWrite && { hasLostWrite: true }),
    };
  }

  markAt(revision: number): number | null | undefined {
    const values = this.#values;
    // Return null for a revision that `startAnew()` skipped. The first condition avoids parsing the ancestor list for
    // the current revision, which is requested for every watch message.
    if (revision < values.revision && isSkipped(revision, parseAncestors(values.get(ANCESTORS_KEY))))
      return null;
    return this.guard.own.runAt(revision);
  }

  takeNewWrite(): SeenWrite | null {
    return this.guard.own.takeNewWrite();
  }

  intercept(message: Message): boolean {
    return this.#quiescence.receive(message);
  }

  onNetworkChange(): void {
    this.#quiescence.wake();
  }

  onLinks(linked: readonly MemberId[]): void {
    this.departures.onLinks(linked);
  }

  onHint(hint: RoomHint): void {
    // Unknown hint types are ignored, because a page of a later release may send them.
    switch (hint.type) {
      case 'seen':
        if (hint.member === this.parts.memberId) this.guard.own.setSeen(hint);
        else this.copies.seen.set(hint.member as MemberId, hint);
        return;
      case 'presence':
      case 'disconnected':
      case 'goodbye':
        this.#quiescence.wake();
        this.departures.onHint(hint);
    }
  }

  onProgress(member: MemberId, since: number): boolean {
    return this.departures.onProgress(member, since);
  }

  onTurn(): void {
    this.departures.onTurn();
    this.#quiescence.onTurn();
  }

  close(): void {
    this.#quiescence.close();
    this.departures.close();
  }
}
