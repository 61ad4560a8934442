import { PendingRooms } from '../member/pending-rooms.ts';
import { UnlistedRooms } from '../member/unlisted-rooms.ts';
import { lastSuccessor, type CatalogEntry } from '../../../tab/supervisor/platform.ts';
import { Lineage } from '../successors/lineage.ts';
import type { RoomPlatform } from '../common/room-platform.ts';
import type { DeletionStates } from './deletion-states.ts';
import type { RoomEraser } from './room-eraser.ts';
import { catalogOf, isHidden, keysOf, type Room } from './rooms.ts';

/** A room with its predecessors, which also contain its data and can reveal its secret. Only `head` is handed over. */
export interface Family {
  readonly head: Room;
  /** Ends with `head`. */
  readonly rooms: readonly Room[];
}

/** Finds the rooms that a deletion covers, including those that the catalog does not list. It changes nothing. */
export class RoomFamilies {
  constructor(
    private readonly platform: RoomPlatform,
    private readonly app: string,
    private readonly states: DeletionStates,
    private readonly eraser: Pick<RoomEraser, 'isOpen'>,
  ) {}

  /** Returns the room's family if that is being deleted. */
  async hidden(room: Room): Promise<Family | null> {
    const { platform, app } = this;
    const known = await catalogOf(platform, app);
    const hasState = async (each: Room): Promise<boolean> => (await this.states.of(each)) !== null;
    const isKnown = (each: Room): boolean =>
      'secret' in each && known.some(({ secret }) => secret === each.secret);
    if (!('secret' in room)) {
      const listed = await keysOf(
        platform,
        app,
        known.map(({ secret }) => secret),
      );
      const isListed = listed.some(({ clusterId }) => clusterId === room.clusterId);
      return !isListed && (await hasState(room)) ? { head: room, rooms: [room] } : null;
    }
    if (!isHidden(known, room.secret) && (isKnown(room) || !(await hasState(room)))) return null;
    const { head, rooms } = await this.#familyOf(room.secret, known);
    // A link may have opened one of the unlisted relatives since the request.
    const marked = await this.withState(rooms, true);
    return { head, rooms: rooms.filter((each) => isKnown(each) || marked.includes(each)) };
  }

  /** Returns the families of `secrets`, and one for each `unlisted` room that belongs to none of them. */
  async of(
    secrets: readonly string[],
    known: readonly CatalogEntry[],
    unlisted: readonly Room[],
  ): Promise<Family[]> {
    const heads = new Set(secrets.map((secret) => lastSuccessor(known, secret)));
    const families = await Promise.all([...heads].map((secret) => this.#familyOf(secret, known)));
    const others = unlisted.filter(({ clusterId }) => !idsOf(families).includes(clusterId));
    return [...families, ...others.map((head) => ({ head, rooms: [head] }))];
  }

  async #familyOf(secret: string, known: readonly CatalogEntry[]): Promise<Family> {
    const { platform, app } = this;
    const head = await platform.deriveKeys(lastSuccessor(known, secret), app);
    const secrets = known.map((entry) => entry.secret);
    const earlier = secrets.filter(
      (each) => each !== head.secret && lastSuccessor(known, each) === head.secret,
    );
    const predecessors = await keysOf(platform, app, earlier);
    // Also delete successors that are recorded only in `localStorage`. An interrupted `startAnew` can store a replica
    // without adding its room to the catalog. `Lineage` lists such a room as `successor`, or as `fork` if the old room
    // kept running.
    const hinted = [...predecessors, head].flatMap(({ clusterId }) => {
      const { successor, fork } = new Lineage(platform, clusterId);
      return [successor, fork].flatMap((each) => each?.secret ?? []);
    });
    const unlisted = hinted.filter((each) => each !== head.secret && !secrets.includes(each));
    return { head, rooms: [...(await keysOf(platform, app, unlisted)), ...predecessors, head] };
  }

  /**
   * The rooms that no app could name once `listRooms` is empty: those whose creation or first join never finished, those
   * that the browser has left, and predecessors whose successor is gone. A successor that the browser has left still has
   * Web Storage keys, which contain its predecessors' secrets.
   */
  async strays(): Promise<Room[]> {
    const known = await catalogOf(this.platform, this.app);
    const replaced = known.flatMap(({ secret, successor }) =>
      successor === undefined || isHidden(known, secret) ? [] : [successor, secret],
    );
    const rooms = [...(await this.unlisted()), ...(await keysOf(this.platform, this.app, replaced))];
    return this.withState(rooms, false);
  }

  /** A room goes from open to pending and then listed, so checking in that order cannot miss one that is in use. */
  async isAbandoned({ clusterId }: Room): Promise<boolean> {
    const { platform, app } = this;
    if (await this.eraser.isOpen(clusterId)) return false;
    const pending = new PendingRooms(platform, app).secrets;
    const known = await catalogOf(platform, app);
    const used = known.flatMap(({ secret, successor = secret }) => (successor === secret ? secret : []));
    return (await keysOf(platform, app, [...pending, ...used])).every((each) => each.clusterId !== clusterId);
  }

  async unlisted(): Promise<Room[]> {
    return (await new UnlistedRooms(this.platform, this.app).list()).map((clusterId) => ({ clusterId }));
  }

  /** The rooms that are being deleted, or those that are not. */
  async withState(rooms: readonly Room[], hasState: boolean): Promise<Room[]> {
    const states = await Promise.all(rooms.map((room) => this.states.of(room)));
    return rooms.filter((_, at) => (states[at] !== null) === hasState);
  }
}

export function idsOf(families: readonly Family[]): string[] {
  return families.flatMap(({ rooms }) => rooms.map(({ clusterId }) => clusterId));
}
