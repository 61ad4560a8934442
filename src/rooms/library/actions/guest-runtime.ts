import {
  EXECUTOR_KEY,
  momentOf,
  RECEIPTS_PREFIX,
  RESPONSE_TOPIC,
  VERSION_KEY,
  type ClusterError,
  type ExecutorResponse,
  type GuestSeam,
  type Mirror,
  type Moment,
} from '../addon.ts';
import { ActionCaller } from './caller/caller.ts';
import { ActionViews } from './caller/views.ts';
import {
  describeOlderMembers,
  reviewVersion,
  TICK_MS,
  type ActionContext,
  type AnyActionsOptions,
} from './context.ts';

/** The only reserved keys that a guest may read, apart from its own receipt. */
const FIXED_SCOPES = [{ key: EXECUTOR_KEY }, { key: VERSION_KEY }];

/**
 * The action runtime of a guest. It sends and predicts calls as a member does, but its requests reach the executor
 * through the member that serves it.
 */
export class GuestRuntime implements ActionContext {
  readonly mirror: Mirror;
  readonly caller: ActionCaller;
  readonly views: ActionViews;
  #cancelTick: () => void;

  constructor(
    readonly cluster: ActionContext['cluster'],
    readonly seam: GuestSeam,
    public options: AnyActionsOptions,
  ) {
    this.views = new ActionViews(this, () => this.caller.pending.values(), FIXED_SCOPES);
    this.caller = new ActionCaller(this, (change) => this.views.refresh(change));
    this.#cancelTick = seam.clock.after(TICK_MS, () => this.#tick());
    this.mirror = seam.mirror(
      { key: RECEIPTS_PREFIX + seam.opening, also: FIXED_SCOPES },
      { onMessage: (hasChanged) => this.#onMirror(hasChanged), onEnd: (error) => this.#end(error) },
    );
    this.caller.recentRevision.expectFromMirror(momentOf(seam.clock));
    seam.onWelcome((isOtherOrigin, dialledOn) => this.#onWelcome(isOtherOrigin, dialledOn));
    seam.listen(RESPONSE_TOPIC, (response: ExecutorResponse) => this.caller.onResponse(response));
  }

  /**
   * Called when a member admits the guest. Applies the guest's permissions, and resends the pending calls, which the
   * previous member may have lost.
   */
  #onWelcome(isOtherOrigin: boolean, dialledOn: Moment): void {
    if (isOtherOrigin) this.caller.onRestore();
    this.views.dropForbiddenScopes(this.seam);
    this.caller.recentRevision.expectFromMirror(dialledOn);
    this.caller.resend();
  }

  /** Handles a mirror message. If anything changed, returns a promise that resolves once the views show the change. */
  #onMirror(hasChanged: boolean): Promise<void> | undefined {
    this.views.confirmation.review();
    if (!hasChanged) return undefined;
    const shown = this.views.refresh('mirror-changed');
    this.caller.review();
    this.caller.recentRevision.onMirror();
    return shown;
  }

  #tick(): void {
    this.#cancelTick = this.seam.clock.after(TICK_MS, () => this.#tick());
    this.views.confirmation.retry();
    this.caller.recentRevision.renew();
    // Recheck the version, because another call of `withActions` may have changed it.
    reviewVersion(this);
    this.caller.announceNewerVersion();
    if (this.seam.lacksExecutor()) this.caller.fail('older-tabs', describeOlderMembers(this));
    if (this.caller.pending.size > 0) this.caller.ask();
  }

  #end(error: ClusterError | null): void {
    this.#cancelTick();
    this.caller.end(error);
    this.views.end(error);
  }
}
