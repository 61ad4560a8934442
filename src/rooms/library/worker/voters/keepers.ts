import { RANGE_VERSION } from '../../../../core/common/cluster-version.ts';
import type { MemberId } from '../../../../core/common/ids.ts';
import { encodeTransaction } from '../../../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import { KEEPERS_KEY } from '../../contract/room-keys.ts';
import { versionInForce } from '../../../../core/raft/cluster-versions.ts';
import { allMembers } from '../../../../core/raft/configuration.ts';
import { configurationInForce, type Raft } from '../../../../core/raft/state.ts';
import { encodeEnvelope } from '../../../../core/session/envelope.ts';
import type { Clock } from '../../../../shared/base/clock.ts';
import type { Request } from '../../../../node/session/session.ts';
import type { Roster } from './roster.ts';

/**
 * In a room with keepers, the time that a learner may be absent is multiplied by this factor, from an hour to 30 days.
 */
const ABSENCE_FACTOR = 30 * 24;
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
 * in a reserved key, so a keeper keeps its role while it is away (docs/decisions/membership.md).
 */
export class Keepers {
  #isStoring = false;

  constructor(private readonly deps: KeepersDeps) {}

  /** The stored keeper list, as space-separated member ids, or null if there are no keepers. */
  get #stored(): string | null {
    return this.deps.values.get(KEEPERS_KEY);
  }

  /**
   * Computes the current keeper list. If a member is already listed or its tab has the `keeper` option, all members in
   * its browser are included, because a tab may run any of them.
   *
   * When a browser's last open tabs call `leave`, its closed members are excluded immediately, so that they do not keep
   * a vote. The leaving members remain until they are removed from the cluster, because `leave` may fail.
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
   * Whether the stored keeper list has a member of this browser that `list()` no longer includes, such as a closed
   * member of a leaving browser. A leaving tab delays its own removal until this is false, because afterwards no tab
   * would know that the browser has left.
   */
  get listsStaleCopy(): boolean {
    const { raft, roster } = this.deps;
    const keepers: readonly string[] = this.list();
    const isStale = (id: string): boolean =>
      roster.browserOf(id) === roster.browserOf(raft.id) && !keepers.includes(id);
    return this.#stored?.split(' ').some(isStale) === true;
  }

  /**
   * How long a learner may be absent before the leader removes it. The limit is longer in a room with keepers, where
   * every visitor is a learner. With the usual limit, most returning visitors would have to download the whole state
   * again.
   */
  allowedAbsenceTicks(usualTicks: number): number {
    return this.#stored === null ? usualTicks : ABSENCE_FACTOR * usualTicks;
  }

  /**
   * Writes `list()` to the reserved key if it has changed, without waiting for the commit. It does nothing while a
   * write is in flight, shortly after a failed write, or if the cluster version would expose the key to apps.
   *
   * A failed write is retried by a later call. The leader calls this whenever it reviews the voters, and a leaving tab
   * calls it while `listsStaleCopy` is true.
   */
  store(): void {
    const { raft, clock, request } = this.deps;
    const val = this.list().join(' ') || null;
    if (this.#isStoring || val === this.#stored || versionInForce(raft) < RANGE_VERSION) return;
    this.#isStoring = true;
    // Make the write conditional, so that a delayed request cannot overwrite a later leader's list.
    const transaction = encodeTransaction([
      { op: 'ASSERT', key: KEEPERS_KEY, val: this.#stored },
      { op: 'SET', key: KEEPERS_KEY, val },
    ]);
    const command = encodeEnvelope({ kind: 'plain', command: transaction });
    request({ kind: 'command', command, repeatable: true }, REQUEST_TIMEOUT_MS, ({ outcome }) => {
      clock.after(outcome === 'ok' ? 0 : RETRY_MS, () => (this.#isStoring = false));
    });
  }
}
