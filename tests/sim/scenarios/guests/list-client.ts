import {
  ClusterError,
  type Cluster,
  type Invitation,
  type InvitationsView,
} from '../../../../src/rooms/library/index.ts';
import type { App } from '../../../../src/sim/workload/app.ts';
import { EXPIRED, REVOKED, type InvitationModel, type Pass, type Stay } from './invitation-model.ts';

/** Compares a member's lists of invitations and guests with the model. */
export class ListClient {
  readonly #view: InvitationsView;

  constructor(
    private readonly app: App<Cluster>,
    private readonly model: InvitationModel,
  ) {
    this.#view = app.cluster.liveInvitations();
    this.#view.subscribe(({ invitations }) => {
      const names = invitations.flatMap(({ name }) => name ?? []);
      app.referee.check(new Set(names).size === names.length, 'oneLink', `${app.name} lists ${names.join()}`);
    });
  }

  /** Checks the member's lists once the cluster is idle. `connected` must list exactly the connected guests. */
  async check(connected: readonly Stay[]): Promise<void> {
    const { app } = this;
    const { cluster, referee } = app;
    const read = await app.call('invitations', cluster.invitations());
    if (read instanceof ClusterError) return;
    for (const listed of [read, this.#view.getSnapshot().invitations])
      for (const pass of this.model.passes) this.#checkPass(pass, listed, connected);
    const { guests } = await cluster.diagnose();
    const tabs = guests.connected.reduce((sum, guest) => sum + guest.tabs, 0);
    referee.note('guest list checked');
    referee.check(
      tabs === connected.length,
      'listed',
      `${app.name} counts ${tabs} of ${connected.length} tabs`,
    );
  }

  #checkPass(pass: Pass, listed: readonly Invitation[], connected: readonly Stay[]): void {
    const { referee, name } = this.app;
    const found = listed.find(({ link }) => link === pass.link);
    const ending = pass.endings.get(REVOKED) ?? pass.endings.get(EXPIRED);
    // Skip an invitation that may or may not have expired yet.
    if (ending?.lastWrite === null) return;
    // If nobody has used it since it expired, it is still stored, and a date that is set back makes it valid again.
    const hasRevived = found !== undefined && this.app.cluster.now() <= (pass.expiresAt ?? 0);
    if (ending?.invariant === 'expired' && hasRevived) return;
    const guests = connected.filter((stay) => stay.pass === pass).map(({ id }) => id);
    const expected = ending === undefined ? describe(guests, [...pass.endings.keys()]) : 'absent';
    const tabs = found?.guests.flatMap(({ id, tabs: count }) => Array<string>(count).fill(id)) ?? [];
    const shown = found === undefined ? 'absent' : describe(tabs, found.removed);
    referee.check(shown === expected, 'listed', `${name} has ${pass.label} as ${shown}, not ${expected}`);
  }
}

function describe(guests: readonly (string | null)[], removed: readonly string[]): string {
  return JSON.stringify({ guests: [...guests].sort(), removed: [...removed].sort() });
}
