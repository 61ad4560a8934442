import type { WireTap } from '../../../../src/rooms/simulated-browser/taps.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { Invariant, Referee } from '../../../../src/sim/workload/referee.ts';
import { CHANNELS, tagsIn, mayRead, mayUse, OWN, PRESENCES } from './areas.ts';
import type { InvitationModel, Stay } from './invitation-model.ts';

/** How much of the previous message to search again, because a tag or secret may be split between two messages. */
const OVERLAP_CHARS = 100;

/** Checks everything that members send to guests, whether or not the guest's library would show it. */
export class Wiretap {
  /** The latest stay in each page. A wire belongs to the stay that has dialled it. */
  readonly stays = new WeakMap<Thread, Stay>();
  readonly #servers = new Map<Stay, Thread>();
  /** The number of wires that have carried the watches of each stay. */
  readonly #watchWires = new Map<Stay, number>();

  constructor(
    private readonly referee: Referee,
    private readonly invitations: InvitationModel,
  ) {}

  listenTo(guest: Thread): WireTap {
    const stay = this.stays.get(guest);
    const tails = new Map<Thread, string>();
    let carriesWatches = false;
    return (text, member) => {
      if (stay === undefined) return;
      // Strip the first character, which is the stream's framing.
      const recent = (tails.get(member) ?? '') + text.slice(1);
      tails.set(member, recent.slice(-OVERLAP_CHARS));
      this.#check(stay, recent);
      if (!carriesWatches && recent.includes('"type":"watch"')) {
        carriesWatches = true;
        this.#watchWires.set(stay, (this.#watchWires.get(stay) ?? 0) + 1);
      }
      if (tagsIn(text).length === 0) return;
      if ((this.#servers.get(stay) ?? member) !== member) this.referee.note('guest moved', stay.name);
      this.#servers.set(stay, member);
    };
  }

  /**
   * Whether the guest has resumed its watches on another wire. That can happen without a fault, because guests move to
   * balance the load, and a member at capacity drops some.
   */
  hasResumedWatches(stay: Stay): boolean {
    return (this.#watchWires.get(stay) ?? 0) > 1;
  }

  #check(stay: Stay, text: string): void {
    const { referee, invitations } = this;
    for (const secret of invitations.secrets)
      if (text.includes(secret) && !stay.pass.link.includes(secret))
        referee.check(false, 'secrets', `${stay.name} received ${secret}`);
    for (const { area, number, owner } of tagsIn(text)) {
      const what = `received a string from ${area}, written by ${owner}`;
      referee.check(maySee(stay, area, owner), invariantOf(area), `${stay.name} ${what}`);
      referee.check(
        !stay.pass.formerWrites.has(number),
        'readRights',
        `${stay.name} ${what}, which was replaced before its invitation existed`,
      );
      invitations.checkStillInvited(stay, number, `${what}, which was written after its access ended`);
    }
  }
}

function maySee({ id, pass }: Stay, area: string, owner: string): boolean {
  if (area === 'result') return owner === id;
  if (area === 'own') return mayRead(pass.rights, OWN + owner, id ?? undefined);
  return mayUse(pass.rights, area);
}

function invariantOf(area: string): Invariant {
  if (area === 'own') return 'ownKeys';
  if (CHANNELS.some((name) => name === area)) return 'channelRights';
  return PRESENCES.some((name) => name === area) ? 'presenceRights' : 'readRights';
}
