import type { Platform } from '../supervisor/platform.ts';
import type { ReportedLogEnd } from '../supervisor/votes.ts';

/** The copy with which a successor began: the end of its log, and the checksum of its keys. */
export interface Base extends ReportedLogEnd {
  readonly checksum: number;
}

/** A cluster that a tab has started anew from this one. */
export interface Successor {
  readonly secret: string;
  /** Null: its founder runs release 0.2.0, which does not send the base. */
  readonly base: Base | null;
}

/** For this long, a successor redirects the tabs that return to its predecessor, and a tab reports a fork. */
const LIFETIME_MS = 7 * 24 * 3_600_000;

/** What a browser knows of the predecessor, the successor and the forks of one cluster. All of it is a hint. */
export class Lineage {
  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'browserStorage'>,
    private readonly clusterId: string,
  ) {}

  /** Null: none is known, or this cluster has had a quorum since. */
  get successor(): Successor | null {
    return this.#successorOf(this.#get('successor'));
  }

  /** A successor after which this cluster continued, or another successor of its predecessor. */
  get fork(): Successor | null {
    return this.#successorOf(this.#get('outdated'));
  }

  /** Another cluster with the same history has recently had a quorum. */
  get isForked(): boolean {
    return Number(this.#get('forked')) > this.platform.clock.deviceNow();
  }

  /** The secret of the cluster from which this browser has recently moved here. */
  get predecessor(): string | null {
    const [, secret, until] = /^([\w-]{22}) (\d+)$/.exec(this.#get('predecessor') ?? '') ?? [];
    return Number(until) > this.platform.clock.deviceNow() ? (secret ?? null) : null;
  }

  baseOf(secret: string): Base | null {
    const [, term, index, checksum] = /^(\d+) (\d+) (\d+)$/.exec(this.#get(`base/${secret}`) ?? '') ?? [];
    if (checksum === undefined) return null;
    return { lastTerm: Number(term), lastIndex: Number(index), checksum: Number(checksum) };
  }

  setSuccessor(successor: Successor | null): void {
    this.#set('successor', successor?.secret ?? null);
    if (successor?.base) this.#setBase(successor.secret, successor.base);
  }

  /** Another successor of the same predecessor has a quorum. The logs of the two cannot be compared, so only an empty copy joins it without force. */
  setTwin(secret: string): void {
    this.#set('outdated', secret);
    this.#setBase(secret, { lastTerm: 0, lastIndex: 0, checksum: 0 });
  }

  setPredecessor(secret: string): void {
    this.#set('predecessor', `${secret} ${this.#expiry()}`);
  }

  setForked(isForked: boolean): void {
    this.#set('forked', isForked ? this.#expiry() : null);
  }

  /** This cluster has a quorum, so its successor is a fork. */
  onQuorum(): void {
    const secret = this.#get('successor');
    if (secret === null) return;
    this.#set('outdated', secret);
    this.setSuccessor(null);
    this.setForked(true);
  }

  #setBase(secret: string, { lastTerm, lastIndex, checksum }: Base): void {
    this.#set(`base/${secret}`, `${lastTerm} ${lastIndex} ${checksum}`);
  }

  #successorOf(secret: string | null): Successor | null {
    return secret === null ? null : { secret, base: this.baseOf(secret) };
  }

  #expiry(): string {
    return String(Math.round(this.platform.clock.deviceNow() + LIFETIME_MS));
  }

  #get(name: string): string | null {
    return this.platform.browserStorage.getItem(`tabraft/${this.clusterId}/${name}`);
  }

  #set(name: string, value: string | null): void {
    const key = `tabraft/${this.clusterId}/${name}`;
    if (value === null) this.platform.browserStorage.removeItem(key);
    else this.platform.browserStorage.setItem(key, value);
  }
}
