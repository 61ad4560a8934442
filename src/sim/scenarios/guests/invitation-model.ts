import type { Rights } from '../../../library/index.ts';
import type { Invariant, Referee } from '../../workload/referee.ts';
import { tagOf } from './areas.ts';

/** How an invitation, or the stay of one guest, ends. */
interface Ending {
  readonly invariant: Invariant;
  /** The number of the last write that began before the end. Null: `revoke` was called, and has not resolved. */
  lastWrite: number | null;
}

export interface Pass {
  readonly link: string;
  readonly label: string;
  readonly rights: Rights;
  readonly expiresAt: number | null;
  /** Keyed by the removed guest's id, `REVOKED` or `EXPIRED`. */
  readonly endings: Map<string, Ending>;
}

export const REVOKED = 'all guests';
export const EXPIRED = 'expiry';

/** One call of `openGuest`. */
export interface Stay {
  readonly name: string;
  readonly pass: Pass;
  /** Its `self.id`. Null: `openGuest` has not resolved. */
  id: string | null;
}

/** The checks' model of the permissions that members have granted. */
export class InvitationModel {
  readonly passes: Pass[] = [];
  readonly stays = new Map<string, Stay>();
  /** No wire to a guest may carry these texts. */
  readonly secrets = new Set<string>();
  #writes = 0;
  /** By the number of a channel value, the ending that its sender had awaited. The value may overtake other endings. */
  readonly #awaitedEndings = new Map<number, Ending | undefined>();
  /** The browser that has each id, and the id that each browser has had with each invitation. */
  readonly #owners = new Map<string, string>();
  readonly #ids = new Map<string, string>();

  constructor(private readonly referee: Referee) {}

  /** Records a link that `invite` returned. A named invitation may return the same link again. */
  add(invitation: Omit<Pass, 'endings'>): Pass {
    const known = this.passes.find(({ link }) => link === invitation.link);
    if (known !== undefined) return known;
    const pass = { ...invitation, endings: new Map() };
    // No check knows the exact time of the member that serves a guest.
    if (pass.expiresAt !== null) this.beginEnding(pass, EXPIRED);
    this.passes.push(pass);
    this.secrets.add(pass.link.slice(-20));
    return pass;
  }

  /** The value of a write that begins now. */
  beginWrite(area: string, owner: string): string {
    return tagOf({ area, number: (this.#writes += 1), owner });
  }

  /** The channel value of a member whose `revoke` has just resolved. */
  beginSendAfter(pass: Pass, whom: string, channel: string, owner: string): string {
    const value = this.beginWrite(channel, owner);
    this.#awaitedEndings.set(this.#writes, pass.endings.get(whom));
    return value;
  }

  /** From now on, the guests may be locked out. Call the returned function once they must be. */
  beginEnding(pass: Pass, whom: string): () => void {
    const invariant = whom === REVOKED ? 'revoked' : whom === EXPIRED ? 'expired' : 'removed';
    const ending = pass.endings.get(whom) ?? { invariant, lastWrite: null };
    pass.endings.set(whom, ending);
    return () => void (ending.lastWrite ??= this.#writes);
  }

  endingsOf({ pass, id }: Stay): Ending[] {
    return [REVOKED, EXPIRED, id ?? ''].flatMap((whom) => pass.endings.get(whom) ?? []);
  }

  /** Checks that the write with this number, which the guest saw or caused, started before the guest's access ended. */
  checkStillInvited(stay: Stay, number: number, what: string): void {
    const awaited = this.#awaitedEndings.get(number);
    const endings = this.endingsOf(stay).filter((ending) => awaited === undefined || ending === awaited);
    for (const { invariant, lastWrite } of endings)
      this.referee.check(lastWrite === null || number <= lastWrite, invariant, `${stay.name} ${what}`);
  }

  /** `browser` changes when its storage is cleared. */
  checkId(stay: Stay, id: string, browser: string): void {
    const place = `${browser} ${stay.pass.link}`;
    const owner = this.#owners.get(id) ?? browser;
    const former = this.#ids.get(place) ?? id;
    this.#owners.set(id, owner);
    this.#ids.set(place, former);
    this.referee.check(owner === browser, 'guestId', `${stay.name} has the id of a guest in ${owner}`);
    this.referee.check(
      former === id,
      'guestId',
      `${stay.name} has the id ${id}, but previously had ${former}`,
    );
  }
}
