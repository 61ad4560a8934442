import { TAB_PARTS, type GuestData } from '../../library/platform.ts';
import type { Guest, GuestOptions } from '../../library/guest.ts';
import { DIGEST, type OpeningStatus } from '../contract/contract.ts';

/** A guest that a page under test has opened. */
export class TestedGuest {
  readonly data: GuestData<unknown>;
  /** The cluster of the member that most recently welcomed this guest. */
  cluster = DIGEST;

  constructor(
    private readonly guest: Pick<Guest, 'status'>,
    private readonly options: unknown,
  ) {
    const parts: unknown = Reflect.get(guest, TAB_PARTS);
    const { data } = parts as { data: GuestData<unknown> };
    const onWelcome = data.onWelcome.bind(data);
    data.onWelcome = (permit, history, early) => {
      this.cluster = DIGEST + history;
      onWelcome(permit, history, early);
    };
    this.data = data;
  }

  /** The guest's status, or null once it has closed. */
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
      isForked: false,
      lacksMajority: false,
      isEssential: false,
      voters: 0,
      maxVoters: 0,
      isKeeper: false,
      onlyKeepersVote: false,
      unreachable: [],
    };
  }
}
