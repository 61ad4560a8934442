import type { Rights } from '../../../../src/rooms/library/index.ts';
import type { Invariant, Referee } from '../../../../src/sim/workload/referee.ts';
import { KEY_AREAS, tagOf, tagsIn } from './areas.ts';

/** How an invitation, or the stay of one guest, ends. */
interface Ending {
  readonly invariant: Invariant;
  /** The number of the last write that began before access ended, or null while `revoke` is pending. */
  lastWrite: number | null;
}

export interface Pass {
  readonly link: string;
  readonly label: string;
  readonly rights: Rights;
  readonly expiresAt: number | null;
  /** The revision that stored the invitation. */
  readonly grantedAt: number;
  /** The numbers of the writes whose values had been replaced by then. */
  readonly formerWrites: ReadonlySet<number>;
  /** Keyed by the removed guest's id, `REVOKED` or `EXPIRED`. */
  readonly endings: Map<string, Ending>;
}

export const REVOKED = 'all guests';
export const EXPIRED = 'expiry';

/** One call of `openGuest`. */
export interface Stay {
  readonly name: string;
  readonly pass: Pass;
  /** The guest's `self.id`, or null until `openGuest` resolves. */
  id: string | null;
  /** Set if the guest bypasses the library, and so sends its requests in any order. */
  readonly isIntruder?: true;
}

/** The checks' model of the permissions that members have granted. */
export class InvitationModel {
  readonly passes: Pass[] = [];
  readonly stays = new Map<string, Stay>();
  /** Strings that must never be sent to a guest. */
  readonly secrets = new Set<string>();
  #writes = 0;
  /**
   * Maps a channel value's number to the revocation that its sender awaited first. Only that revocation must block the
   * value, which may overtake others.
   */
  readonly #awaitedEndings = new Map<number, Ending | undefined>();
  /** Maps each guest id to the browser that owns it. */
  readonly #owners = new Map<string, string>();
  /** Maps each pair of browser and invitation link to the first guest id that it received. */
  readonly #ids = new Map<string, string>();

  constructor(private readonly referee: Referee) {}

  /** Records a link that `invite` returned. A named invitation may return the same link again. */
  add(invitation: Pick<Pass, 'link' | 'label' | 'rights' | 'expiresAt'>): Pass {
    const known = this.passes.find(({ link }) => link === invitation.link);
    if (known !== undefined) return known;
    const { oracle } = this.referee;
    const secret = invitation.link.slice(-20);
    const grantedAt = oracle.changes.find(({ value }) => value?.includes(secret))?.revision ?? 0;
    const formerWrites = oracle
      .between('', 0, grantedAt)
      .flatMap(({ previous }) => tagsIn(previous ?? ''))
      .filter(({ area, number }) => number > 0 && KEY_AREAS.some((name) => name === area))
      .map(({ number }) => number);
    const pass = { ...invitation, grantedAt, formerWrites: new Set(formerWrites), endings: new Map() };
    // Allow an expiring invitation to end at any time, because the checks do not know the serving member's exact clock.
    if (pass.expiresAt !== null) this.beginEnding(pass, EXPIRED);
    this.passes.push(pass);
    this.secrets.add(secret);
    return pass;
  }

  /** Numbers a write that is about to start, and returns its tagged value. */
  beginWrite(area: string, owner: string): string {
    return tagOf({ area, number: (this.#writes += 1), owner });
  }

  /** Returns a tagged channel value for a member to send just after its `revoke` has resolved. */
  beginSendAfter(pass: Pass, whom: string, channel: string, owner: string): string {
    const value = this.beginWrite(channel, owner);
    this.#awaitedEndings.set(this.#writes, pass.endings.get(whom));
    return value;
  }

  /** Marks the point from which the guests may lose access. Call the returned function once they must have lost it. */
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

  /**
   * Checks that a guest's id is stable and unique to its browser. A browser counts as new once its storage is cleared.
   */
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
