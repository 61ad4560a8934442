import { STORAGE_KEYS } from '../../../../src/shared/base/storage-keys.ts';
import type { Guest } from '../../../../src/rooms/library/guest.ts';
import { drawOne } from '../../../../src/core/common/random.ts';
import { Person } from '../tabs/person.ts';
import type { SimTab } from '../../../../src/rooms/simulated-browser/tab.ts';
import { App } from '../../../../src/sim/workload/app.ts';
import { guestDataOf } from '../../workload/tab-parts.ts';
import { EXPIRED, REVOKED, type Pass, type Stay } from './invitation-model.ts';
import { GuestClient } from './guest-client.ts';
import { OPTIONS, type GuestScenario } from './guest-scenario.ts';

/** The key of `selfIds` that names a browser until it signs out, or its site data is cleared. */
const BROWSER_KEY = 'simulated browser';

/** A guest. It keeps its link across reloads, and gets another one some time after it was locked out. */
export class Visitor extends Person<Guest> {
  /** The client of the latest opening. */
  client: GuestClient | null = null;
  #openings = 0;

  /** If `isCurious` is set, the guest also attempts forbidden calls. */
  constructor(
    name: string,
    tab: SimTab,
    private readonly scenario: GuestScenario,
    private pass: Pass,
    private readonly isCurious: boolean,
  ) {
    super(name, tab, scenario.referee);
  }

  async open(): Promise<void> {
    const { tab, scenario, referee, pass } = this;
    const { page, browser } = tab;
    const stay: Stay = { name: `${this.name}${(this.#openings += 1)}`, pass, id: null };
    scenario.invitations.stays.set(stay.name, stay);
    scenario.wiretap.stays.set(page, stay);
    const place = browser.claimSelfId(BROWSER_KEY, stay.name);
    const guest = await tab.openGuest({ ...OPTIONS, invitation: pass.link, cache: this.#openings % 3 !== 0 });
    stay.id = guest.self.id;
    scenario.invitations.checkId(stay, stay.id, place);
    const app = new App(stay.name, page, guest, referee);
    app.progress = guestDataOf(guest).progress;
    app.defaultTimeoutMs = () => guestDataOf(guest).readTimeoutMs;
    this.app = app;
    this.client = new GuestClient(app, stay, scenario, this.isCurious);
    guest.addEventListener('change', () => {
      const { phase, path, code } = guest.status;
      const isAlarmed = code === 'forked' || code === 'other-copy' || code === 'older-tabs';
      referee.check(!isAlarmed, 'problems', `${stay.name} has the code ${code} in a healthy room`);
      referee.note(`guest ${phase}`, stay.name);
      if (path !== null) referee.note(`guest path ${path}`);
      if (phase !== 'revoked') return;
      referee.check(scenario.invitations.endingsOf(stay).length > 0, 'served', `${stay.name} is locked out`);
      const isCached = browser.localStorage.has(
        STORAGE_KEYS.guestCache.key(guest.status.invitation?.id ?? ''),
      );
      referee.check(!isCached, 'guestCache', `${stay.name} is locked out, and keeps its cache`);
      void this.#returnLater(app);
    });
  }

  /** Signs out, after which the browser is killed. Its next user must be another guest. */
  async signOutAndKill(afterMs: number): Promise<void> {
    const { app, tab } = this;
    if (app === null) return;
    this.app = null;
    app.isClosed = true;
    tab.browser.saveWebStorage();
    tab.browser.selfIds.delete(BROWSER_KEY);
    await app.cluster.forget();
    this.referee.note('guest signed out', this.name);
    this.reload(afterMs);
    tab.browser.onKilled();
  }

  /** Reopens the guest after it has lost access, with a valid invitation or sometimes with its old link. */
  async #returnLater(app: App<Guest>): Promise<void> {
    const { referee, scenario } = this;
    await app.pause([200, 3000]);
    if (this.app !== app || !referee.isBusy) return;
    const valid = scenario.invitations.passes.filter(
      ({ endings }) => !endings.has(REVOKED) && (endings.get(EXPIRED)?.lastWrite ?? null) === null,
    );
    if (app.chance(0.75)) this.pass = drawOne(referee.time.random, valid.slice(-4)) ?? this.pass;
    if (app.chance(0.5)) this.reload(0, true);
    else await this.reopen(0);
  }
}
