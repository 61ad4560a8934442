import { RANGE_VERSION } from '../../../../core/common/cluster-version.ts';
import type { MemberId } from '../../../../core/common/ids.ts';
import { encodeTransaction } from '../../../../core/kv/instruction.ts';
import type { KeyValueMachine } from '../../../../core/kv/machine.ts';
import { versionInForce } from '../../../../core/raft/cluster-versions.ts';
import type { Payload } from '../../../../core/raft/log-entry.ts';
import { configurationUpTo, type Raft } from '../../../../core/raft/state.ts';
import { encodeEnvelope, sessionOf } from '../../../../core/session/envelope.ts';
import type { Request } from '../../../../node/session/session.ts';
import type { Clock } from '../../../../shared/base/clock.ts';
import { ABSENT_KEY } from '../../contract/room-keys.ts';
import { instructionsOf } from '../copies/marks.ts';
import type { Roster } from './roster.ts';

/** The most members that the list names. */
const MAX_ABSENT = 100;
/** Stands for all members that did not fit in the list. It stays, because nothing shows that they have all returned. */
const MORE = '*';
const REQUEST_TIMEOUT_MS = 2000;
const RETRY_MS = 1000;

interface AbsencesDeps {
  readonly clock: Clock;
  readonly clusterId: string;
  readonly raft: Raft;
  readonly values: Pick<KeyValueMachine, 'get' | 'revision'>;
  readonly roster: Roster;
  readonly request: Request;
}

/**
 * Lists the members that were removed for their absence, until their browsers return or leave. Those browsers expect
 * to rejoin, so the room is not the remaining browser's to erase (docs/decisions/storage.md).
 *
 * The list is a reserved key. Its first word is the cluster's id, so that a successor room does not inherit it.
 */
export class Absences {
  #isStoring = false;
  #isReviewDue = false;
  #reviewed: string | null = null;

  constructor(private readonly deps: AbsencesDeps) {}

  /** Whether the list at the end of the log is empty. */
  get isEmpty(): boolean {
    return this.#parse(this.#latest()).length === 0;
  }

  /** Whether the applied list names the member. */
  has(member: MemberId): boolean {
    return this.#parse(this.deps.values.get(ABSENT_KEY)).includes(member);
  }

  /** Returns the entry that adds `removed` to the list. Null if the cluster version would expose the key to apps. */
  entryFor(removed: readonly MemberId[]): Payload | null {
    const { raft } = this.deps;
    if (versionInForce(raft) < RANGE_VERSION) return null;
    const before = this.#latest();
    const all = [...new Set([...this.#parse(before), ...removed])];
    const listed = all.length > MAX_ABSENT ? [...new Set([MORE, ...all])].slice(0, MAX_ABSENT) : all;
    return { kind: 'command', command: this.#commandFor(before, listed), timeMs: raft.logTimeMs };
  }

  /** Call it when a tab has announced something, or a configuration is committed. */
  review(): void {
    this.#isReviewDue = true;
    this.onTurn();
  }

  /**
   * Takes members off the list if their browser has another member, or is leaving. Every node does this, because the
   * leader may be of an earlier release, or may close first.
   */
  onTurn(): void {
    const { raft, values, roster, clock, request } = this.deps;
    const stored = values.get(ABSENT_KEY);
    if (this.#isStoring || stored === null || (!this.#isReviewDue && stored === this.#reviewed)) return;
    this.#isReviewDue = false;
    this.#reviewed = stored;
    const { members } = configurationUpTo(raft, raft.commitIndex).configuration;
    const listed = this.#parse(stored);
    // A listed member is still in the configuration until the next entry is committed, so it shows no return.
    const others = members.flatMap(({ id }) => (listed.includes(id) ? [] : id));
    const known = new Set([...others, ...roster.leavers].map((id) => roster.browserOf(id)));
    const absent = listed.filter((id) => !known.has(roster.browserOf(id)));
    if (absent.length === listed.length) return;
    this.#isStoring = true;
    const command = this.#commandFor(stored, absent);
    request({ kind: 'command', command, repeatable: true }, REQUEST_TIMEOUT_MS, ({ outcome }) => {
      clock.after(outcome === 'ok' ? 0 : RETRY_MS, () => {
        this.#isStoring = false;
        this.review();
      });
    });
  }

  /**
   * Returns the key's value at the end of the log. Like a configuration, it counts before it is committed, so that a
   * node never knows of a removal without its reason, even after a crash.
   */
  #latest(): string | null {
    const { raft, values } = this.deps;
    let value = values.get(ABSENT_KEY);
    // Within a turn, the state machine can be ahead of `appliedIndex`.
    const appliedIndex = Math.max(raft.appliedIndex, values.revision);
    for (const { payload } of raft.log.range(appliedIndex + 1, raft.log.lastIndex)) {
      // Skip the app's writes, which are expensive to decode.
      if (payload.kind !== 'command' || sessionOf(payload.command) !== 0) continue;
      const [condition, write] = instructionsOf(payload);
      const applies = condition?.op === 'ASSERT' && condition.key === ABSENT_KEY && condition.val === value;
      if (applies && write?.op === 'SET') value = write.val;
    }
    return value;
  }

  #parse(value: string | null): string[] {
    const [clusterId, ...members] = value?.split(' ') ?? [];
    return clusterId === this.deps.clusterId ? members : [];
  }

  /** The write is conditional, so that a delayed request cannot drop a later absence. */
  #commandFor(before: string | null, members: readonly string[]): Uint8Array {
    const val = members.length === 0 ? null : [this.deps.clusterId, ...members].join(' ');
    const command = encodeTransaction([
      { op: 'ASSERT', key: ABSENT_KEY, val: before },
      { op: 'SET', key: ABSENT_KEY, val },
    ]);
    return encodeEnvelope({ kind: 'plain', command });
  }
}
