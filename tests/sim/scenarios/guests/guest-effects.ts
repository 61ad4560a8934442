import type { ActionScope } from '../../../../src/rooms/library/actions/index.ts';
import { parseGuestLink } from '../../../../src/rooms/library/platform.ts';
import type { StoredChange } from '../../../../src/core/kv/history.ts';
import { RESERVED } from '../../../../src/core/kv/reserved.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';
import { tagOf, tagsIn, OWN, PRESENCES, type ActionName } from './areas.ts';
import type { InvitationModel, Stay } from './invitation-model.ts';
import { QuotaModel } from './quota-model.ts';
import { PresenceOrder } from './value-order.ts';

/** Each action increments this key. Some guests may read it, which lets them predict their actions. */
export const COUNT = 'pub/count';
const EFFECTS = 'vault/effects/';

interface Effect {
  readonly id: string;
  readonly action: ActionName;
  readonly count: number;
  readonly caller: string;
  readonly label: string | null;
  readonly now: number;
}

export interface GuestCall {
  readonly id: string;
  readonly stay: Stay;
  readonly isOrdered: boolean;
  effect?: Effect;
  /** The call's result or failure. Absent while the call is pending. */
  end?: { readonly result: string } | { readonly outcome: string };
}

/** An action whose result is padded with spaces to at least `chars` characters. */
type Act = (tx: ActionScope<string>, id: string, chars?: number, ballast?: string) => Promise<string>;

/** The actions of a run. It checks what guests have caused in the log. */
export class GuestEffects {
  readonly actions = { vote: this.#act('vote'), award: this.#act('award'), purge: this.#act('purge') };
  readonly quota: QuotaModel;
  readonly #effects = new Map<string, GuestCall>();
  /** For each stay (one `openGuest` call), the sequence number of its last call that took effect. */
  readonly #last = new Map<Stay, number>();
  /** The tokens of the invitations that the log has deleted. Their `revoke` may resolve at any time from then on. */
  readonly #deleted = new Set<string>();
  #count = 0;

  constructor(
    private readonly referee: Referee,
    private readonly invitations: InvitationModel,
  ) {
    this.quota = new QuotaModel(referee);
    const presenceOrder = new PresenceOrder(referee, invitations);
    referee.oracle.onChange = (change) => {
      presenceOrder.onChange(change);
      this.quota.onChange(change);
      this.#onChange(change);
    };
    referee.finalChecks.push(() => {
      for (const { id, end, effect } of this.#effects.values())
        if (end !== undefined && 'outcome' in end && end.outcome === 'failed')
          referee.check(effect === undefined, 'guestOnce', `${id} was reported as failed, but took effect`);
    });
  }

  /** The call ids of one stay end in increasing numbers. `isOrdered` means that all its calls come from one tab. */
  begin(stay: Stay, id: string, isOrdered = true): GuestCall {
    const deed = { id, stay, isOrdered };
    this.#effects.set(id, deed);
    return deed;
  }

  end(deed: GuestCall, end: NonNullable<GuestCall['end']>): void {
    deed.end = end;
    if (!('result' in end)) return;
    const { id, effect } = deed;
    const detail = `${id} returned ${end.result}, but the log has ${JSON.stringify(effect)}`;
    this.referee.check(
      effect !== undefined && end.result.trimEnd() === resultOf(effect),
      'guestOnce',
      detail,
    );
  }

  #act(action: ActionName): Act {
    return async (tx, id, chars = 0) => {
      const count = Number((await tx.get(COUNT))?.value ?? 0) + 1;
      const { caller, now, invitation } = tx;
      const effect: Effect = { id, action, count, caller, now, label: invitation?.label ?? null };
      tx.put(COUNT, String(count));
      if (tx.isPrediction) return resultOf(effect);
      tx.put(EFFECTS + String(count), JSON.stringify(effect));
      tx.put(OWN + caller, this.invitations.beginWrite('own', caller));
      const result = resultOf(effect).padEnd(chars);
      if (invitation !== null) this.quota.onRun(invitation.id, result);
      return result;
    };
  }

  #onChange({ key, value, previous }: StoredChange): void {
    if (value === null) {
      const [, token] = /"token":"([\w-]+)"/.exec(previous ?? '') ?? [];
      if (key.startsWith(RESERVED) && token !== undefined) this.#deleted.add(token);
      return;
    }
    if (key.startsWith(EFFECTS)) this.#onEffect(JSON.parse(value) as Effect);
    for (const { area, owner } of tagsIn(value)) {
      const stay = this.invitations.stays.get(owner);
      if (stay === undefined || !PRESENCES.some((name) => name === area)) continue;
      const isAllowed = stay.pass.rights.presence.includes(area) && key.startsWith(`${area}/`);
      this.referee.check(isAllowed, 'presenceRights', `${owner} has set ${key}`);
    }
  }

  #onEffect(effect: Effect): void {
    const { referee, invitations } = this;
    const { id, action, count, caller, label, now } = effect;
    referee.check(
      count === this.#count + 1,
      'linearizable',
      `${id} has counted ${count} after ${this.#count}`,
    );
    this.#count = count;
    const deed = this.#effects.get(id);
    if (deed === undefined) {
      referee.check(label === null, 'guestId', `a member’s call ${id} has the label ${label}`);
      return;
    }
    const { stay } = deed;
    const { rights, expiresAt } = stay.pass;
    const position = Number(id.split('.').at(-1));
    referee.check(rights.actions.includes(action), 'actionRights', `${stay.name} has run ${action}`);
    referee.check(deed.effect === undefined, 'guestOnce', `${id} has taken effect twice`);
    referee.check(
      !deed.isOrdered || position > (this.#last.get(stay) ?? 0),
      'guestOnce',
      `${id} comes after a later call`,
    );
    const isOwn = caller === stay.id && label === stay.pass.label;
    referee.check(isOwn, 'guestId', `${id} has run as ${caller} with ${label}`);
    referee.check(now <= (expiresAt ?? now), 'expired', `${id} has run ${now - (expiresAt ?? 0)} ms late`);
    referee.check(
      !this.#deleted.has(parseGuestLink(stay.pass.link).token),
      'revoked',
      `${id} follows its revocation in the log`,
    );
    for (const { invariant, lastWrite } of invitations.endingsOf(stay))
      if (invariant !== 'expired')
        referee.check(lastWrite === null, invariant, `${id} took effect after its guest’s access ended`);
    deed.effect = effect;
    this.#last.set(stay, position);
  }
}

function resultOf({ caller, count }: Effect): string {
  return `${tagOf({ area: 'result', number: 0, owner: caller })}${count}`;
}
