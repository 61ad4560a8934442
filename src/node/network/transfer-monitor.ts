import type { Clock } from '../../shared/base/clock.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { isVoter } from '../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../core/raft/state.ts';
import type { Driver } from '../driver/driver.ts';
import type { Pinger } from '../round-trips/pinger.ts';
import type { MemberLink } from '../transport/member-link.ts';

const PERIOD_MS = 200;
/**
 * A transfer is no longer monitored once its member has been silent for this long. The member is probably frozen or
 * gone, and must not prevent the room from becoming idle.
 */
const MAX_SILENCE_MS = 10_000;

export interface MonitorDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly driver: Pick<Driver, 'noteDelivering'>;
  readonly pinger: Pick<Pinger, 'silentMs' | 'isReachable'>;
  linkTo(member: MemberId): Pick<MemberLink, 'isTransferring' | 'isDelivering' | 'isPaused'> | undefined;
  /** Whether `WriteAdmission` has queued writes that have not entered the log yet. */
  isAdmitting(): boolean;
  /** Called when a transfer that this tab's calls may depend on is making progress. */
  onProgress(): void;
}

/**
 * Periodically reports the bulk transfers in progress, so that Raft and pending calls do not mistake a slow transfer
 * for a failure. The timer runs only during transfers.
 */
export class TransferMonitor {
  #cancel: (() => void) | null = null;

  constructor(private readonly deps: MonitorDeps) {}

  get isIdle(): boolean {
    return this.#cancel === null;
  }

  /** Call this when a link handles bulk data. */
  start(): void {
    this.#cancel ??= this.deps.clock.after(PERIOD_MS, () => this.#report());
  }

  close(): void {
    this.#cancel?.();
  }

  #report(): void {
    const { raft, driver, pinger } = this.deps;
    this.#cancel = null;
    let hasProgress = false;
    for (const member of raft.membership.linked) {
      const link = this.deps.linkTo(member);
      if (link?.isTransferring !== true || (pinger.silentMs(member) ?? Infinity) > MAX_SILENCE_MS) continue;
      if (link.isDelivering) driver.noteDelivering(member);
      hasProgress ||= !link.isPaused && this.#callsDependOn(member) && pinger.isReachable(member);
      this.start();
    }
    if (hasProgress) this.deps.onProgress();
  }

  #callsDependOn(member: MemberId): boolean {
    const { raft } = this.deps;
    if (raft.leadership === null) return member === raft.leader;
    return this.deps.isAdmitting() || isVoter(configurationInForce(raft).configuration, member);
  }
}
