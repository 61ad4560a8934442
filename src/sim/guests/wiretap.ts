import type { Thread } from '../tabs/platform/thread.ts';
import type { SimWire } from '../tabs/platform/wire.ts';
import type { Invariant, Referee } from '../workload/referee.ts';
import { CHANNELS, marksIn, mayUse, PRESENCES } from './areas.ts';
import type { GuestBook, Stay } from './guest-book.ts';

/** A mark or a secret may be split between two texts. */
const OVERLAP_CHARS = 100;

/** Checks everything that members send to guests, whether or not the guest's library would show it. */
export class Wiretap {
  /** The latest stay in each page. A wire belongs to the stay that has dialled it. */
  readonly stays = new WeakMap<Thread, Stay>();
  readonly #wires = new WeakMap<SimWire, { readonly stay: Stay; tail: string }>();
  readonly #servers = new Map<Stay, Thread>();

  constructor(
    private readonly referee: Referee,
    private readonly book: GuestBook,
  ) {}

  onText(text: string, from: SimWire, to: SimWire): void {
    const guest = from.role === 'guest' ? from : to;
    const stay = this.stays.get(guest.party.page);
    const tapped = this.#wires.get(guest) ?? (stay && { stay, tail: '' });
    if (tapped === undefined) return;
    this.#wires.set(guest, tapped);
    if (from === guest) return;
    // The first character belongs to the line, and not to the message.
    const recent = tapped.tail + text.slice(1);
    tapped.tail = recent.slice(-OVERLAP_CHARS);
    this.#check(tapped.stay, recent);
    if (marksIn(text).length === 0) return;
    const former = this.#servers.get(tapped.stay) ?? from.party.page;
    if (former !== from.party.page) this.referee.note('guest moved', tapped.stay.name);
    this.#servers.set(tapped.stay, from.party.page);
  }

  #check(stay: Stay, text: string): void {
    const { referee, book } = this;
    for (const secret of book.secrets)
      if (text.includes(secret) && !stay.pass.link.includes(secret))
        referee.check(false, 'secrets', `${stay.name} has got ${secret}`);
    for (const { area, number, owner } of marksIn(text)) {
      const what = `has got a text of ${area} by ${owner}`;
      const isAllowed = area === 'result' ? owner === stay.id : mayUse(stay.pass.rights, area);
      referee.check(isAllowed, invariantOf(area), `${stay.name} ${what}`);
      book.checkStillInvited(stay, number, `${what}, which was written after its end`);
    }
  }
}

function invariantOf(area: string): Invariant {
  if (CHANNELS.some((name) => name === area)) return 'channelRights';
  return PRESENCES.some((name) => name === area) ? 'presenceRights' : 'readRights';
}
