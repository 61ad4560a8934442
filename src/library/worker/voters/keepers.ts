import { RANGE_VERSION } from '../../../core/common/cluster-version.ts';
import type { MemberId } from '../../../core/common/ids.ts';
import { encodeTransaction } from '../../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../../core/kv/machine.ts';
import { KEEPERS_KEY } from '../../../core/kv/reserved.ts';
import { versionInForce } from '../../../core/raft/cluster-versions.ts';
import { allMembers, voters } from '../../../core/raft/configuration.ts';
import type { ConfigurationChange } from '../../../core/raft/message.ts';
import { configurationInForce, type Raft } from '../../../core/raft/state.ts';
import { encodeEnvelope } from '../../../core/session/envelope.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { Request } from '../../../node/session/session.ts';
import type { Roster } from './roster.ts';

/** In a room with keepers, a learner may be away this many times as long: 30 days instead of an hour. */
const ABSENCE_FACTOR = 30 * 24;
/** A keeper waits this many election timeouts for the leader to move the votes. */
const CLAIM_TIMEOUTS = 3;
const REQUEST_TIMEOUT_MS = 2000;
const RETRY_MS = 1000;

interface KeepersDeps {
  readonly clock: Clock;
  readonly raft: Raft;
  readonly values: Pick<KeyValueMachine, 'get'>;
  readonly roster: Roster;
  readonly request: Request;
}

/**
 * Tracks which members are in the browsers of keepers. A keeper is a browser that stays open to keep a room available,
 * and while a room has keepers, only they vote. A tab asks for that role with the option `keeper`. The list is stored
 * in a reserved key, so a keeper keeps its role while it is away (docs/decisions/keepers.md).
 */
export class Keepers {
  #isStoring = false;
  /** Since when this keeper has followed a leader that lets other browsers vote. Null: it does not. */
  #ignoredSince: number | null = null;

  constructor(private readonly deps: KeepersDeps) {}

  /** The stored list: member ids with spaces between them. Null: there are none. */
  get #stored(): string | null {
    return this.deps.values.get(KEEPERS_KEY);
  }

  /**
   * The members that should be on the list now: all members of each browser in which one is listed or asks to be,
   * because a tab may run any member of its browser. When a browser's last open tabs leave for good, its closed members
   * drop out at once, so that they keep no vote. The leaving tabs stay listed until they are removed, because `leave`
   * may fail.
   */
  list(): MemberId[] {
    const { raft, roster } = this.deps;
    const members = allMembers(configurationInForce(raft).configuration).map(({ id }) => id);
    const browsersWith = (holds: (id: MemberId) => boolean): Set<string> =>
      new Set(members.filter(holds).map((id) => roster.browserOf(id)));
    const listed = this.#stored?.split(' ') ?? [];
    const keeping = browsersWith((id) => listed.includes(id) || roster.asksToKeep(id));
    if (keeping.size === 0) return [];
    const isLeaving = (id: MemberId): boolean => roster.intentOf(id) === 'leave';
    const leaving = browsersWith(isLeaving);
    const staying = browsersWith((id) => roster.intentOf(id) === 'stay' && roster.closedForMs(id) === null);
    return members.filter((id) => {
      const browser = roster.browserOf(id);
      return keeping.has(browser) && (isLeaving(id) || staying.has(browser) || !leaving.has(browser));
    });
  }

  /**
   * Whether the stored list has a member of this browser that should be off it, such as a closed one when the browser
   * leaves. A leaving tab delays its own removal until this is false, because afterwards no tab knows that its browser
   * has left.
   */
  get listsStaleCopy(): boolean {
    const { raft, roster } = this.deps;
    const keepers: readonly string[] = this.list();
    const isStale = (id: string): boolean =>
      roster.browserOf(id) === roster.browserOf(raft.id) && !keepers.includes(id);
    return this.#stored?.split(' ').some(isStale) === true;
  }

  /**
   * How long a learner may be away before the leader removes it. While a keeper exists, all other members are learners.
   * If they were removed after the usual time, most visits would download the whole state.
   */
  allowedAbsenceTicks(usualTicks: number): number {
    return this.#stored === null ? usualTicks : ABSENCE_FACTOR * usualTicks;
  }

  /**
   * Writes `list()` to the reserved key if it has changed. It does not wait for the commit. The leader calls this each
   * time it checks who should vote, and a leaving tab while `listsStaleCopy` holds. Those calls also retry a failed
   * write. It does nothing while a write is in flight, shortly after a failed one, or under cluster versions that would
   * show the key to apps.
   */
  store(): void {
    const { raft, clock, request } = this.deps;
    const val = this.list().join(' ') || null;
    if (this.#isStoring || val === this.#stored || versionInForce(raft) < RANGE_VERSION) return;
    this.#isStoring = true;
    // The request may reach a later leader, whose list it must not overwrite.
    const transaction = encodeTransaction([
      { op: 'ASSERT', key: KEEPERS_KEY, val: this.#stored },
      { op: 'SET', key: KEEPERS_KEY, val },
    ]);
    const command = encodeEnvelope({ kind: 'plain', command: transaction });
    request({ kind: 'command', command, repeatable: true }, REQUEST_TIMEOUT_MS, ({ outcome }) => {
      clock.after(outcome === 'ok' ? 0 : RETRY_MS, () => (this.#isStoring = false));
    });
  }

  /**
   * Runs after each batch of inputs. A keeper that the leader has ignored for too long requests to become the only
   * voter. It then leads, and places the votes itself. This is for leaders of 0.4.0, which know no keepers and would
   * undo a mere promotion.
   */
  claimVotes(): void {
    const { raft, clock, request } = this.deps;
    if (!this.#isIgnored()) {
      this.#ignoredSince = null;
      return;
    }
    this.#ignoredSince ??= clock.now();
    const timeoutMs = CLAIM_TIMEOUTS * raft.election.timeoutRange[0] * raft.options.tickMs;
    if (clock.now() - this.#ignoredSince < timeoutMs) return;
    this.#ignoredSince = null;
    // Promote this member if it is a learner, and demote all other voters. If that fails, the wait starts again.
    const changes = configurationInForce(raft)
      .configuration.members.filter(({ id, kind }) => (kind === 'voter') !== (id === raft.id))
      .map(({ id }): ConfigurationChange => ({ kind: id === raft.id ? 'promote' : 'demote', id }));
    request({ kind: 'change', changes }, REQUEST_TIMEOUT_MS, () => undefined);
  }

  /** Whether this tab is a keeper, and follows a leader that still lets members vote which are not keepers. */
  #isIgnored(): boolean {
    const { raft, roster } = this.deps;
    if (!roster.asksToKeep(raft.id) || raft.leader === null || raft.leader === raft.id) return false;
    const keepers = this.list();
    const { configuration } = configurationInForce(raft);
    return keepers.includes(raft.id) && voters(configuration).some((id) => !keepers.includes(id));
  }
}
