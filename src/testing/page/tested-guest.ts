import { SEAM, type GuestData } from '../../cluster/extend.ts';
import type { Guest, GuestOptions } from '../../cluster/guest.ts';
import { DIGEST, type OpeningStatus } from '../contract/contract.ts';

/** A guest that a page under test has opened. */
export class TestedGuest {
  readonly data: GuestData<unknown>;
  /** The cluster of the member that has last welcomed it. */
  cluster = DIGEST;

  constructor(
    private readonly guest: Pick<Guest, 'status'>,
    private readonly options: unknown,
  ) {
    const { data } = Reflect.get(guest, SEAM) as { data: GuestData<unknown> };
    const onWelcome = data.onWelcome.bind(data);
    data.onWelcome = (permit, history) => {
      this.cluster = DIGEST + history;
      onWelcome(permit, history);
    };
    this.data = data;
  }

  /** Null: it is closed. */
  get status(): OpeningStatus | null {
    const { phase, message } = this.guest.status;
    if (phase === 'closed') return null;
    return {
      cluster: this.cluster,
      invitation: (this.options as GuestOptions).invitation,
      guest: phase === 'revoked' ? 'revoked' : 'invited',
      member: null,
      isReady: phase === 'ready',
      leads: null,
      message,
      voters: 0,
      maxVoters: 0,
      unreachable: [],
    };
  }
}
