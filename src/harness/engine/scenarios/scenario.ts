import type { MessageType } from '../../../core/message.ts';
import type { FaultRule } from '../../../shared/config/fault-rule.ts';
import type { WriteResult } from '../../../shared/base/results.ts';
import { STEP_MS } from '../../cluster/script-driver.ts';
import type { TestClient } from '../client.ts';
import type { TestRun } from '../test-run.ts';
import { reasonOf, shown } from '../words.ts';
import { plural } from '../../../shared/text/plural.ts';
import type { EventKind, TraceEvent } from '../../../instruments/trace/events/event.ts';

/** The trace events of one scenario, and the state of the members that follows from them. */
class ScenarioLog {
  readonly #events: TraceEvent[] = [];

  add(event: TraceEvent): void {
    this.#events.push(event);
  }

  /** The member's events of one kind, after its event `afterSeq`. */
  of<Kind extends EventKind>(member: string, kind: Kind, afterSeq = 0): (TraceEvent & { kind: Kind })[] {
    return this.#events.filter(
      (event): event is TraceEvent & { kind: Kind } =>
        event.name === member && event.kind === kind && event.seq > afterSeq,
    );
  }

  /** The messages of one type and term that the member has sent or received. */
  messages<Kind extends 'send' | 'receive'>(
    member: string,
    kind: Kind,
    type: MessageType,
    term: number,
  ): (TraceEvent & { kind: Kind })[] {
    return this.of(member, kind).filter(
      (event: TraceEvent) => 'facts' in event && event.message === type && event.facts?.['term'] === term,
    );
  }

  idOf(member: string): string | undefined {
    return this.#events.find(({ name }) => name === member)?.node;
  }

  lastSeq(member: string): number {
    return this.#events.findLast(({ name }) => name === member)?.seq ?? 0;
  }

  lastIndex(member: string): number {
    const append = this.of(member, 'append').at(-1);
    return append === undefined ? 0 : append.first + append.terms.length - 1;
  }

  commitIndex(member: string): number {
    return this.of(member, 'commit').at(-1)?.to ?? 0;
  }

  /**
   * Uses the member's last `role` event. A leader elected before the scenario has no such event, and is recognized by
   * its append requests instead.
   */
  isLeader(member: string): boolean {
    const change = this.of(member, 'role').at(-1);
    if (change !== undefined) return change.role === 'leader';
    return this.of(member, 'send').some(({ message }) => message === 'appendRequest');
  }
}

/** The voters at the start of a scenario. `others` form a majority with either `leader` or `rival`. */
export interface Roles {
  readonly leader: string;
  readonly rival: string;
  readonly others: readonly string[];
}

type Heal = () => Promise<void>;
type Write = (client: TestClient) => Promise<WriteResult>;
type Links = Pick<FaultRule, 'from' | 'to'>;

/** The maximum number of election attempts. A candidate campaigns again if it times out before its votes arrive. */
export const MAX_CAMPAIGNS = 5;
/** The retry policy for an operation that is expected to time out in a correct cluster. */
const ONE_ATTEMPT = { attemptMs: 500, totalMs: 0 };

/** Wraps a script as a test. All logs are identical when the script starts, and every member is read afterwards. */
export function scenario(
  script: (stage: Scenario, roles: Roles) => Promise<void>,
): (run: TestRun) => Promise<void> {
  return async (run) => {
    const stage = new Scenario(run);
    await script(stage, await stage.begin());
    await stage.finish();
  };
}

/**
 * Stages one ordering of messages. Pre-votes are dropped, so only the script starts elections. Each step waits for trace
 * events, and the test is inconclusive if they do not come. The trace monitor and the checker give the verdict.
 */
export class Scenario {
  readonly log = new ScenarioLog();
  readonly key: string;
  #ruleCount = 0;
  #writeCount = 0;
  readonly #clients = new Map<string, TestClient>();

  constructor(readonly run: TestRun) {
    this.key = run.key('x');
  }

  async begin(): Promise<Roles> {
    const { run, log } = this;
    const unread = await run.readTraces();
    this.need(unread.length === 0, `it needs the trace of ${unread.join(', ')}`);
    run.onTraceEvent((event) => log.add(event));
    // Opening sessions and retrying both add log entries, so the clients connect now and use a long timeout.
    for (const member of run.members)
      this.#clients.set(
        member,
        run.client(`client at ${member}`, { at: [member], retryPolicy: { attemptMs: STEP_MS / 2 } }),
      );
    await Promise.all([...this.#clients.values()].map((client) => this.#connect(client)));
    await this.untilCommitted(run.voters, await this.write(run.pick(run.voters)));
    await this.fault('drop', ['preVoteRequest']);
    await run.readTraces();
    const leader = run.pick(run.voters.filter((voter) => !log.isLeader(voter)));
    run.onFault('scenario', leader);
    await this.elect(leader);
    await this.untilCommitted(run.voters, log.lastIndex(leader));
    const rival = run.pick(this.votersBut(leader));
    run.progress(0.3, 'staging the scenario');
    return { leader, rival, others: this.votersBut(leader, rival) };
  }

  async finish(): Promise<void> {
    const run: TestRun = this.run;
    run.progress(0.8, 'healing the faults');
    await run.needRules();
    await run.healAll();
    const reads = [...this.#clients].map(async ([member, client]) => {
      const read = await client.get(this.key);
      run.expectInTime(read.outcome === 'ok', `${member} cannot read although all faults have ended`);
    });
    await Promise.all(reads);
    run.step('healed: all members read the key');
    await run.settle(run.voters.length);
  }

  votersBut(...excluded: readonly string[]): string[] {
    return this.run.voters.filter((voter) => !excluded.includes(voter));
  }

  need(holds: boolean, reason: string): asserts holds {
    this.run.need(holds, `The scenario could not be staged: ${reason}.`);
  }

  async untilCommitted(members: readonly string[], index: number): Promise<void> {
    await this.run.until(`${members.join(', ')} to commit entry ${index}`, () =>
      members.every((member) => this.log.commitIndex(member) >= index),
    );
  }

  /** Sets a fault rule until the returned function is called, or the scenario ends. */
  async fault(kind: FaultRule['kind'], types: MessageType[] | 'all', links: Links = {}): Promise<Heal> {
    this.#ruleCount += 1;
    const messages = types === 'all' ? {} : { messages: types };
    const ids = await this.run.setRules([{ id: `scenario:${this.#ruleCount}`, kind, ...messages, ...links }]);
    return async () => {
      await this.run.needRules();
      await this.run.clearRules(ids);
    };
  }

  /** Makes the member a candidate. Returns its new term, and the trace sequence number of its first vote request. */
  async nominate(candidate: string): Promise<{ readonly term: number; readonly seq: number }> {
    await this.run.readTraces();
    const before = this.log.lastSeq(candidate);
    await this.run.campaign(candidate);
    const { facts, seq } = await this.run.until(`${candidate} to request votes`, () =>
      this.log.of(candidate, 'send', before).find(({ message }) => message === 'voteRequest'),
    );
    return { term: Number(facts['term']), seq };
  }

  async untilVoted(voters: readonly string[], term: number): Promise<void> {
    await this.run.until(`${voters.join(', ')} to respond to the vote request of term ${term}`, () =>
      voters.every((voter) => this.log.messages(voter, 'send', 'voteResponse', term).length > 0),
    );
  }

  /** Runs an election to its end. Returns the candidate's term, or null if `voters` have rejected it. */
  async runElection(candidate: string, voters = this.votersBut(candidate)): Promise<number | null> {
    for (let attempt = 1; ; attempt += 1) {
      const { term, seq } = await this.nominate(candidate);
      await this.untilVoted(voters, term);
      const { role } = await this.run.until(`the election of term ${term} to end`, () =>
        this.log.of(candidate, 'role', seq).at(0),
      );
      if (role !== 'preCandidate') return role === 'leader' ? term : null;
      this.need(attempt < MAX_CAMPAIGNS, `${attempt} elections of ${candidate} timed out`);
    }
  }

  async elect(candidate: string, voters?: string[]): Promise<number> {
    const term = await this.runElection(candidate, voters);
    this.need(term !== null, `${candidate} was not elected`);
    this.run.step(`${candidate} is the leader in term ${term}`);
    return term;
  }

  /** Writes a new value, and returns the index of its entry. */
  async write(member: string): Promise<number> {
    const result = await this.#clientAt(member).put(this.key, this.#nextValue());
    this.need(result.outcome === 'ok', `${member} could not write (${reasonOf(result)})`);
    return result.index;
  }

  /**
   * Gives the leader entries that no other member has. Its append requests are dropped until the returned function is
   * called. `write` appends one entry.
   */
  async writeAlone(
    leader: string,
    count: number,
    write: Write = (client) => client.put(this.key, this.#nextValue()),
  ): Promise<Heal> {
    const { run, log } = this;
    const clients = Array.from({ length: count }, (_, at) =>
      run.client(`writer ${at + 1} at ${leader}`, { at: [leader], retryPolicy: ONE_ATTEMPT }),
    );
    await Promise.all(clients.map((client) => this.#connect(client)));
    await run.readTraces();
    const shared = log.lastIndex(leader);
    await this.untilCommitted(run.voters, shared);
    const heal = await this.fault('drop', ['appendRequest'], { from: leader });
    await Promise.all(clients.map((client) => this.#append(client, write)));
    await run.until(
      `${leader} to append ${plural(count, 'entry', 'entries')}`,
      () => log.lastIndex(leader) >= shared + count,
    );
    run.step(`only ${leader} has entries ${shared + 1} to ${log.lastIndex(leader)}`);
    return heal;
  }

  /**
   * Makes the leader append a write, and waits for the write to time out so that it is not resent to the next leader. A
   * large write that times out during its preload is never appended (docs/decisions/network.md), so on slow links
   * this retries with longer timeouts.
   */
  async #append(client: TestClient, write: Write): Promise<void> {
    for (let timeoutMs = ONE_ATTEMPT.attemptMs; ; timeoutMs *= 2) {
      client.setAttemptTimeout(timeoutMs);
      const result = await write(client);
      if (result.outcome !== 'failed') return;
      this.run.checkCancelled();
      const needsMoreTime = result.code === 'timed-out' && timeoutMs < STEP_MS / 2;
      this.need(needsMoreTime, `the leader did not append a write (${reasonOf(result)})`);
    }
  }

  /** Reads at a leader that must not respond yet. If it does, the checker judges the value. */
  async readAtLeader(leader: string): Promise<void> {
    const { run, log } = this;
    const before = log.lastSeq(leader);
    const read = await run
      .client(`reader at ${leader}`, { at: [leader], retryPolicy: ONE_ATTEMPT })
      .get(this.key);
    const call = await run.until(`the read to reach ${leader}`, () => log.of(leader, 'invoke', before).at(0));
    const role = log.of(leader, 'role').findLast(({ seq }) => seq < call.seq)?.role;
    this.need(role === 'leader', `${leader} stepped down before the read`);
    run.step(
      read.outcome === 'ok' ? `${leader} read ${shown(read.value)}` : `${leader} did not serve the read`,
    );
  }

  #clientAt(member: string): TestClient {
    const client = this.#clients.get(member);
    this.need(client !== undefined, `${member} is unreachable`);
    return client;
  }

  #nextValue(): string {
    this.#writeCount += 1;
    return String(this.#writeCount);
  }

  async #connect(client: TestClient): Promise<void> {
    this.need(await client.connect(), 'a client could not open its session');
  }
}
