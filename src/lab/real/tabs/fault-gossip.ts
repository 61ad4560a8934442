import * as v from 'valibot';
import type { FaultRule } from '../../model/api.ts';
import { MAX_RULE_ENTRIES, RuleEntrySchema, RollCall, type RuleEntry } from './messages.ts';
import { isTransient, isOfLesson } from '../../model/script-rules.ts';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { RULE_PREFIX } from '../../../harness/engine/catalog.ts';

const KEY = STORAGE_KEYS.labFaults.key();

const SavedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ clusterId: v.string(), entries: v.array(RuleEntrySchema) }),
);

/** Keeps the user's fault rules across a reload. It includes cleared rules, so that an outdated tab cannot revive them. */
export class SavedFaults {
  constructor(
    private readonly storage: Pick<Storage, 'getItem' | 'setItem'>,
    private readonly clusterId: string,
  ) {}

  load(): RuleEntry[] {
    const parsed = v.safeParse(SavedSchema, this.storage.getItem(KEY));
    return parsed.success && parsed.output.clusterId === this.clusterId ? parsed.output.entries : [];
  }

  save(entries: readonly RuleEntry[]): void {
    this.storage.setItem(
      KEY,
      JSON.stringify({ clusterId: this.clusterId, entries: entries.filter(isOfUser) }),
    );
  }
}

/**
 * Whether the user set this rule, so that it should survive a reload. Excludes rules from the configuration (version
 * 0), which may change, and those of tests and lessons, which end when their page unloads.
 */
function isOfUser({ id, version }: RuleEntry): boolean {
  return version > 0 && !isTransient(id) && !isOfLesson({ id }) && !id.startsWith(RULE_PREFIX);
}

/** How long a tab may take to confirm that new rules are in force. A frozen tab never does. */
const CONFIRM_TIMEOUT_MS = 3000;

export interface GossipDeps {
  readonly self: string;
  readonly saved: Pick<SavedFaults, 'load' | 'save'>;
  connectedPages(): readonly string[];
  /** All other pages, including those that `send` reaches only indirectly. */
  allPages(): readonly string[];
  send(page: string, entries: readonly RuleEntry[], token: number): void;
  confirm(page: string, token: number): void;
  /** Applies the rules in this tab. */
  apply(rules: readonly FaultRule[]): Promise<void>;
  onUnconfirmed(pages: readonly string[]): void;
}

/**
 * The fault rules, replicated to all tabs over the control channels. They form a map of last-writer-wins registers
 * keyed by rule id, with tombstones for cleared rules. Merging is commutative and idempotent, so a tab that joins or
 * reconnects simply receives the whole map. Tabs forward updates, which therefore also reach tabs that are not
 * connected directly.
 */
export class FaultGossip {
  readonly #entries = new Map<string, RuleEntry>();
  readonly #unconfirmed = new Map<number, RollCall>();
  #nextToken = 1;
  /** The other pages, as of the last `onPages`. */
  #pages: readonly string[] = [];
  #applied: Promise<void> = Promise.resolve();

  constructor(
    initial: readonly FaultRule[],
    private readonly deps: GossipDeps,
  ) {
    for (const rule of initial) {
      this.#entries.set(rule.id, { id: rule.id, version: 0, author: '0'.repeat(16), rule });
    }
    this.#merge(deps.saved.load());
  }

  rules(): FaultRule[] {
    return [...this.#entries.values()].flatMap(({ rule }) => (rule === null ? [] : [rule]));
  }

  /** Resolves once the rules are in force in every connected tab that answers. */
  async set(rules: readonly FaultRule[]): Promise<void> {
    await this.#write(rules.map((rule) => ({ id: rule.id, rule })));
  }

  /** Clears these rules, or all. Returns the ids of those that were in force. */
  async clear(ids?: readonly string[]): Promise<string[]> {
    const cleared = this.rules().filter((rule) => ids?.includes(rule.id) ?? true);
    await this.#write(cleared.map(({ id }) => ({ id, rule: null })));
    return cleared.map(({ id }) => id);
  }

  /** Called when a page connects or disconnects. Clears the transient rules of the pages that have left. */
  onPages(): void {
    const pages = this.deps.allPages();
    const gone = this.#pages.filter((page) => !pages.includes(page));
    this.#pages = pages;
    const left = [...this.#entries.values()].filter(
      ({ id, author }) => isTransient(id) && gone.includes(author),
    );
    // Ignore errors: they only mean that this tab's node has failed, and it gets the rules again when it restarts.
    this.clear(left.map(({ id }) => id)).catch(() => undefined);
  }

  greet(page: string): void {
    this.deps.send(page, [...this.#entries.values()], this.#takeToken());
  }

  async receive(page: string, entries: readonly RuleEntry[], token: number): Promise<void> {
    const news = this.#merge(entries);
    if (news.length > 0) {
      this.#apply();
      this.#passOn(page, news);
    }
    // Wait before confirming, because earlier rules may not have reached the node yet.
    await this.#applied;
    this.deps.confirm(page, token);
  }

  onConfirmed(page: string, token: number): void {
    this.#unconfirmed.get(token)?.answered(page);
  }

  async #write(changes: readonly { id: string; rule: FaultRule | null }[]): Promise<void> {
    if (changes.length === 0) return;
    const version = Math.max(0, ...[...this.#entries.values()].map((entry) => entry.version)) + 1;
    const entries = changes.map(({ id, rule }) => ({ id, version, author: this.deps.self, rule }));
    this.#merge(entries);
    this.#apply();
    await Promise.all([this.#applied, this.#spread(entries)]);
  }

  /** Merges the entries into the map, and returns those that changed it. */
  #merge(entries: readonly RuleEntry[]): RuleEntry[] {
    return entries.filter((entry) => {
      const isNews = this.#isNewer(entry);
      if (isNews) this.#put(entry);
      return isNews;
    });
  }

  /** Forwards updates without waiting. Only the tab that set the rules waits for confirmations. */
  #passOn(from: string, news: readonly RuleEntry[]): void {
    for (const page of this.deps.connectedPages()) {
      if (page !== from) this.deps.send(page, news, this.#takeToken());
    }
  }

  #apply(): void {
    this.deps.saved.save([...this.#entries.values()]);
    this.#applied = this.deps.apply(this.rules());
    this.#applied.catch(() => undefined); // the caller that awaits it gets the error
  }

  async #spread(entries: readonly RuleEntry[]): Promise<void> {
    const pages = this.deps.allPages();
    const token = this.#takeToken();
    const confirmed = new RollCall(pages, CONFIRM_TIMEOUT_MS);
    this.#unconfirmed.set(token, confirmed);
    for (const page of pages) this.deps.send(page, entries, token);
    const missing = await confirmed.missing;
    this.#unconfirmed.delete(token);
    if (missing.length > 0) this.deps.onUnconfirmed(missing);
  }

  #isNewer(entry: RuleEntry): boolean {
    const known = this.#entries.get(entry.id);
    if (known === undefined) return true;
    if (entry.version !== known.version) return entry.version > known.version;
    if (entry.author !== known.author) return entry.author > known.author;
    // A tie arises if two tabs started with different configurations. Break it arbitrarily but deterministically.
    return JSON.stringify(entry.rule) > JSON.stringify(known.rule);
  }

  /** Stores an entry. If there are too many, the oldest tombstones go first. */
  #put(entry: RuleEntry): void {
    this.#entries.set(entry.id, entry);
    if (this.#entries.size <= MAX_RULE_ENTRIES) return;
    const tombstones = [...this.#entries.values()].filter(({ rule }) => rule === null);
    const [oldest] = tombstones.sort((a, b) => a.version - b.version);
    this.#entries.delete(oldest?.id ?? entry.id);
  }

  #takeToken(): number {
    this.#nextToken += 1;
    return this.#nextToken;
  }
}
