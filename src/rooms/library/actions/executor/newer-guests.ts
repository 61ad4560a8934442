import { NEWER_GUEST_TOPIC, type CallRequest } from '../../addon.ts';
import { standingOf, type MemberContext } from '../context.ts';

/** How long the status shows a guest's report. A guest repeats it after each rejected call. */
const REPORT_MS = 5 * 60_000;

/**
 * Tells the members that a guest has a higher actions version, because its calls fail until one of them reloads. The
 * guest may be lying, so its report affects only the status, and is never stored.
 *
 * The advice is `follow-message`, because an app that follows `reload` would let a guest reload its members forever.
 */
export class NewerGuests {
  #report: { readonly version: number; readonly until: number } | null = null;
  /** The version to broadcast on the next tick, so that any number of requests costs one message per member. */
  #unsent: number | null = null;

  constructor(private readonly context: MemberContext) {
    context.seam.listen(NEWER_GUEST_TOPIC, (version: number) => this.#record(version));
  }

  onRequest({ grant, version }: CallRequest): void {
    const isNewerGuest = grant !== undefined && version > this.context.options.version;
    if (!isNewerGuest || standingOf(this.context) === 'outdated') return;
    this.#record(version);
    this.#unsent = version;
  }

  tick(): void {
    const { seam, options } = this.context;
    if (this.#unsent !== null) seam.announceNewerGuest(this.#unsent);
    this.#unsent = null;
    const report = this.#report;
    seam.setNewerGuest(
      report !== null && report.version > options.version && seam.clock.now() < report.until,
    );
  }

  #record(version: number): void {
    this.#report = { version, until: this.context.seam.clock.now() + REPORT_MS };
  }
}
