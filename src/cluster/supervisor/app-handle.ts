import type { NodeConfig } from '../../config/node-config.ts';
import type { LeaveResult } from '../../runtime/departures/hand-over.ts';
import type { PageMesh } from '../platform.ts';
import { Announcements } from './announcements.ts';
import { parseDeparture, type DepartureMessage } from './departure-messages.ts';
import { nullIfGone } from './node-calls.ts';
import { NodeHandle, type HandleOptions, type PageMessages } from './node-handle.ts';
import { Survivors } from './survivors.ts';

/** How long a node stays for its hand-over. `leave` may also wait for an election. */
const HAND_OVER_MS = { yield: 2000, leave: 5000 };
/** The page gives up on a silent worker this much later. */
const GRACE_MS = 500;
/** A page that gets a goodbye hangs up. Closing the connection before that could lose the goodbye. */
const HANG_UP_MS = 250;

/** One run of an app's member. It hands its vote over when it ends, and says goodbye (docs/decisions/0049). */
export class AppHandle extends NodeHandle {
  /** The page has said goodbye and has ended its worker, because it is unloaded or frozen. */
  hasDeparted = false;
  /** Null: there are no connections yet. */
  survivors: Survivors | null = null;
  #announcements: Announcements | null = null;
  /** Each function checks the condition of one `until`. */
  readonly #waiting = new Set<() => void>();

  constructor(options: HandleOptions<NodeConfig>) {
    super(options);
    if (options.config.voting !== undefined) this.messages = this.#createMessages();
    this.operations.onLease = (session) => this.#announcements?.setLease(session);
  }

  /** Does everything within the page's last task. A worker that ends frees its member for a stand-in, unlike a frozen one. */
  depart(): void {
    if (this.hasDeparted || this.messages === null) return;
    this.hasDeparted = true;
    this.abortLocks();
    this.mesh?.leaveRoom(); // A frozen page would stay there.
    void this.#sayGoodbye();
    this.terminate();
  }

  override async end(wipe: boolean): Promise<string | null> {
    await this.#handOver('yield');
    await this.#sayGoodbye();
    if (wipe && this.memberId !== null) this.#announcements?.forgetLease(this.memberId);
    return super.end(wipe);
  }

  /** Ends the run. The copy of a member that the cluster has removed is deleted. */
  async leave(): Promise<LeaveResult> {
    const result = (await this.#handOver('leave')) ?? (this.status?.removed === true ? 'removed' : 'failed');
    await this.end(result === 'removed');
    return result;
  }

  /** Resolves with whether the condition holds. It is checked after each change of this run. */
  until(holds: () => boolean, timeoutMs: number): Promise<boolean> {
    if (holds()) return Promise.resolve(true);
    return new Promise((resolve) => {
      const finish = (): void => {
        this.#waiting.delete(check);
        cancel();
        resolve(holds());
      };
      const check = (): void => {
        if (holds()) finish();
      };
      const cancel = this.options.platform.clock.after(timeoutMs, finish);
      this.#waiting.add(check);
    });
  }

  protected override onChange(): void {
    this.#announcements?.setSiblings(this.status?.voting?.siblings ?? null);
    this.survivors?.onChange();
    for (const check of this.#waiting) check();
    super.onChange();
  }

  /** Null: there is no result, or no node that could hand anything over. */
  async #handOver(wish: 'yield' | 'leave'): Promise<LeaveResult | null> {
    const { isRunning } = this;
    await this.giveUpLease();
    if (!isRunning || this.#announcements === null) return null;
    this.#announcements.setWish(wish);
    const timeoutMs = HAND_OVER_MS[wish];
    const result = await this.within(
      timeoutMs + GRACE_MS,
      this.node.handOver(wish, timeoutMs).catch(nullIfGone),
    );
    return result ?? (wish === 'leave' ? 'unknown' : null);
  }

  async #sayGoodbye(): Promise<void> {
    const told = this.mesh === null ? [] : (this.#announcements?.sayGoodbye() ?? []);
    await this.until(
      () => this.mesh?.connectedPages().some((page) => told.includes(page)) !== true,
      HANG_UP_MS,
    );
    this.closeMesh();
  }

  #createMessages(): PageMessages {
    // The other page's greeting may come before this side of the connection is open. Only the later event can send.
    const greet = (page: string): void => {
      this.#announcements?.onGreeted(page);
      this.survivors?.onGreeted(page);
    };
    return {
      gatesLinks: false,
      onOpen: (mesh) => this.#onOpen(mesh),
      onPeers: () => this.#announcements?.onPeers(),
      onConnected: greet,
      onGreeted: greet,
      onMessage: (page, value) => {
        const message = parseDeparture(value);
        if (message === 'damaged') this.onRefused('control', `a control message of ${page} does not parse`);
        else if (message !== 'unknown') this.#onMessage(page, message);
        return message !== 'unknown';
      },
      onClose: () => undefined,
    };
  }

  #onOpen(mesh: PageMesh): void {
    const { platform, keys, isStandIn } = this.options;
    const common = { platform, mesh, clusterId: keys.clusterId };
    this.#announcements = new Announcements(
      { ...common, member: this.memberId ?? '', hint: (hint) => this.command(hint) },
      isStandIn ? 'yield' : 'stay',
    );
    this.survivors = new Survivors({ ...common, run: this });
  }

  #onMessage(page: string, message: DepartureMessage): void {
    if (message.type === 'presence') this.#announcements?.onPresence(page, message);
    else if (message.type === 'goodbye') this.#announcements?.onGoodbye(message);
    else this.survivors?.onMessage(page, message);
    this.onChange();
  }
}
