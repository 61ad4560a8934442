// Raft (Ongaro and Ousterhout, 2014, Figure 2), without snapshots or membership changes.
// Every operation goes through the log, including reads. See docs/own-algorithm.md.

const HEARTBEAT_MS = 100;
const MIN_ELECTION_MS = 500;
const MAX_ELECTION_MS = 2 * MIN_ELECTION_MS;
const APPEND_TIMEOUT_MS = 1500;
const REQUEST_TIMEOUT_MS = 4500;
const RETRY_MS = 200;
const MAX_BATCH = 200;

/**
 * @typedef {string | null} Value
 * @typedef {{ kind: 'get', key: string }
 *   | { kind: 'put', key: string, value: Value }
 *   | { kind: 'cas', key: string, expected: Value, value: Value }} Command
 * @typedef {Command & { id: string }} Operation
 * @typedef {Value | boolean} Result
 * @typedef {{ term: number, operation: Operation | null }} Entry
 * @typedef {{ peer: string, nextIndex: number, matchIndex: number, isInFlight: boolean }} Progress
 * @typedef {{ term: number, lastIndex: number, lastTerm: number }} VoteRequest
 * @typedef {{ term: number, prevIndex: number, prevTerm: number, entries: Entry[], commitIndex: number }} Append
 * @typedef {'follower' | 'candidate' | 'leader'} Role
 */

/** @type {import('tabraft/lab').AlgorithmModule} */
export default function start(node) {
  const peers = node.members.filter((member) => member !== node.id);
  const majority = Math.floor(node.members.length / 2) + 1;

  // Persistent state. It must be durable before the node answers a vote request or an append.

  /** @type {{ term: number, votedFor: string | null }} */
  let { term, votedFor } = node.storage.get('vote') ?? { term: 0, votedFor: null };
  /** @type {Entry[]} The first entry is a placeholder, so that indexes start at 1, as in the paper. */
  const log = [{ term: 0, operation: null }];
  const storedLength = node.storage.get('length') ?? 0;
  for (let index = 1; index <= storedLength; index++) log.push(node.storage.get(`log/${index}`));

  // Volatile state.

  /** @type {Role} */
  let role = 'follower';
  /** @type {string | null} */
  let leader = null;
  let commitIndex = 0;
  let lastApplied = 0;
  /** @type {Progress[]} What the leader knows about each follower's log. */
  let followers = [];
  /** The last index that the leader has on its own disk. */
  let ownMatchIndex = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let electionTimer;
  /** @type {Map<string, Value>} */
  const data = new Map();
  /** @type {Map<string, Result>} Results by operation ID, so that a repeated request runs only once (§8). */
  const results = new Map();
  /** @type {Map<string, ((reply: { result: Result }) => void)[]>} Unanswered requests by operation ID. */
  const waiting = new Map();

  const lastIndex = () => log.length - 1;
  /** @type {(index: number) => number} */
  const termAt = (index) => log[index]?.term ?? 0;
  /** @type {(someTerm: number) => boolean} */
  const isLeaderOf = (someTerm) => role === 'leader' && term === someTerm;
  /** @type {(someTerm: number) => boolean} */
  const isCandidateIn = (someTerm) => role === 'candidate' && term === someTerm;

  // Storage.

  /** Resolves once every write so far is durable, because writes become durable in order. */
  let stored = Promise.resolve();

  function storeVote() {
    stored = node.storage.set('vote', { term, votedFor });
  }

  /** @param {Entry} entry */
  function append(entry) {
    log.push(entry);
    void node.storage.set(`log/${lastIndex()}`, entry);
    stored = node.storage.set('length', lastIndex());
  }

  /** @param {number} index */
  function truncateAfter(index) {
    log.length = index + 1;
    stored = node.storage.set('length', index);
  }

  // Elections (§5.2).

  function resetElectionTimer() {
    clearTimeout(electionTimer);
    const delayMs = MIN_ELECTION_MS + Math.random() * (MAX_ELECTION_MS - MIN_ELECTION_MS);
    electionTimer = setTimeout(campaign, delayMs);
  }

  /** @param {number} otherTerm */
  function observeTerm(otherTerm) {
    if (otherTerm <= term) return;
    if (role === 'leader') resetElectionTimer();
    term = otherTerm;
    votedFor = null;
    role = 'follower';
    leader = null;
    storeVote();
  }

  async function campaign() {
    resetElectionTimer();
    role = 'candidate';
    leader = null;
    term += 1;
    votedFor = node.id;
    console.log(`${node.id} campaigns in term ${term}`);
    const request = { term, lastIndex: lastIndex(), lastTerm: termAt(lastIndex()) };
    storeVote();
    await stored;
    if (!isCandidateIn(request.term)) return;

    const votes = new Set([node.id]);
    if (votes.size >= majority) lead();
    for (const peer of peers) void requestVote(peer, request, votes);
  }

  /**
   * @param {string} peer
   * @param {VoteRequest} request
   * @param {Set<string>} votes
   */
  async function requestVote(peer, request, votes) {
    const reply = await node.call(peer, 'vote', request, MAX_ELECTION_MS).catch(() => null);
    if (reply === null) return;
    observeTerm(reply.term);
    if (!reply.granted || !isCandidateIn(request.term)) return;
    votes.add(peer);
    if (votes.size >= majority) lead();
  }

  node.on('vote', async (/** @type {VoteRequest} */ request, from) => {
    observeTerm(request.term);
    const isFree = votedFor === null || votedFor === from;
    const granted = request.term === term && isFree && isUpToDate(request);
    if (granted) {
      votedFor = from;
      storeVote();
      resetElectionTimer();
    }
    const reply = { term, granted };
    await stored;
    return reply;
  });

  /**
   * Only a candidate with every committed entry may win (§5.4.1).
   * @param {VoteRequest} candidate
   */
  function isUpToDate(candidate) {
    const lastTerm = termAt(lastIndex());
    if (candidate.lastTerm !== lastTerm) return candidate.lastTerm > lastTerm;
    return candidate.lastIndex >= lastIndex();
  }

  function lead() {
    console.log(`${node.id} leads term ${term}`);
    role = 'leader';
    leader = node.id;
    clearTimeout(electionTimer);
    followers = peers.map((peer) => ({ peer, nextIndex: lastIndex() + 1, matchIndex: 0, isInFlight: false }));
    ownMatchIndex = 0;
    // Committing an empty entry also commits the entries of earlier terms (§8).
    propose(null);
  }

  // Replication: the leader (§5.3).

  /** @param {Operation | null} operation */
  function propose(operation) {
    append({ term, operation });
    void matchOwnLog();
    for (const follower of followers) {
      if (!follower.isInFlight) void replicate(follower);
    }
  }

  /** The leader counts towards a majority only once its own copy is durable. */
  async function matchOwnLog() {
    const leaderTerm = term;
    const index = lastIndex();
    await stored;
    if (!isLeaderOf(leaderTerm)) return;
    ownMatchIndex = Math.max(ownMatchIndex, index);
    advanceCommitIndex();
  }

  function heartbeat() {
    if (role !== 'leader') return;
    for (const follower of followers) void replicate(follower);
  }

  /** @param {Progress} follower */
  async function replicate(follower) {
    const prevIndex = follower.nextIndex - 1;
    const entries = log.slice(follower.nextIndex, follower.nextIndex + MAX_BATCH);
    const request = { term, prevIndex, prevTerm: termAt(prevIndex), entries, commitIndex };
    follower.isInFlight = true;
    const reply = await node.call(follower.peer, 'append', request, APPEND_TIMEOUT_MS).catch(() => null);
    follower.isInFlight = false;
    if (reply === null) return;
    observeTerm(reply.term);
    if (!isLeaderOf(request.term)) return;

    // Replies may arrive out of order, so the match index never decreases.
    const oldNextIndex = follower.nextIndex;
    if (reply.success) {
      follower.matchIndex = Math.max(follower.matchIndex, prevIndex + entries.length);
      advanceCommitIndex();
    } else {
      follower.nextIndex = Math.min(follower.nextIndex, reply.retryFrom);
    }
    follower.nextIndex = Math.max(follower.nextIndex, follower.matchIndex + 1);
    if (follower.nextIndex !== oldNextIndex && follower.nextIndex <= lastIndex()) void replicate(follower);
  }

  function advanceCommitIndex() {
    const matchIndexes = [ownMatchIndex, ...followers.map((follower) => follower.matchIndex)];
    matchIndexes.sort((a, b) => b - a);
    const index = matchIndexes[majority - 1] ?? 0;
    // An entry of an earlier term can still be overwritten, even if a majority has it (Figure 8).
    if (termAt(index) === term) commit(index);
  }

  // Replication: the follower (§5.3).

  node.on('append', async (/** @type {Append} */ request, from) => {
    observeTerm(request.term);
    if (request.term < term) return { term, success: false };
    role = 'follower';
    leader = from;
    resetElectionTimer();
    const reply = accept(request);
    await stored;
    return reply;
  });

  /** @param {Append} request */
  function accept(request) {
    const { prevIndex, prevTerm, entries } = request;
    if (prevIndex > lastIndex()) return { term, success: false, retryFrom: lastIndex() + 1 };
    if (termAt(prevIndex) !== prevTerm) {
      // The leader can skip the whole conflicting term.
      const retryFrom = log.findIndex((entry) => entry.term === termAt(prevIndex));
      return { term, success: false, retryFrom };
    }
    for (const [offset, entry] of entries.entries()) {
      const index = prevIndex + 1 + offset;
      // Only a conflict removes entries, because this request may be older than the log.
      if (index <= lastIndex() && termAt(index) !== entry.term) truncateAfter(index - 1);
      if (index > lastIndex()) append(entry);
    }
    commit(Math.min(request.commitIndex, prevIndex + entries.length));
    return { term, success: true };
  }

  // The state machine.

  /** @param {number} index */
  function commit(index) {
    commitIndex = Math.max(commitIndex, index);
    for (const { operation } of log.slice(lastApplied + 1, commitIndex + 1)) {
      lastApplied += 1;
      if (operation !== null) apply(operation);
    }
  }

  /** @param {Operation} operation */
  function apply(operation) {
    if (!results.has(operation.id)) results.set(operation.id, execute(operation));
    const result = results.get(operation.id) ?? null;
    for (const resolve of waiting.get(operation.id) ?? []) resolve({ result });
    waiting.delete(operation.id);
  }

  /** @param {Command} command */
  function execute(command) {
    const current = data.get(command.key) ?? null;
    if (command.kind === 'get') return current;
    if (command.kind === 'cas' && current !== command.expected) return false;
    data.set(command.key, command.value);
    return true;
  }

  // Clients (§8).

  node.on('request', (/** @type {Operation} */ operation) => {
    if (role !== 'leader') return { leader };
    if (results.has(operation.id)) return { result: results.get(operation.id) };
    const unapplied = log.slice(lastApplied + 1);
    const isProposed = unapplied.some((entry) => entry.term === term && entry.operation?.id === operation.id);
    if (!isProposed) propose(operation);
    return new Promise((resolve) => {
      const others = waiting.get(operation.id) ?? [];
      waiting.set(operation.id, [...others, resolve]);
    });
  });

  /**
   * Repeats a request with the same ID until a leader answers or the request times out.
   * @param {Command} command
   * @returns {Promise<any>}
   */
  function submit(command) {
    const operation = { ...command, id: crypto.randomUUID() };
    /** @type {string | null} The leader according to the latest reply. */
    let hint = null;

    return new Promise((resolve, reject) => {
      async function attempt() {
        const to = leader ?? hint ?? randomMember();
        hint = null;
        const reply = await node.call(to, 'request', operation, REQUEST_TIMEOUT_MS).catch(() => null);
        if (reply === null) return;
        if ('result' in reply) {
          clearInterval(retryTimer);
          resolve(reply.result);
        } else {
          hint = reply.leader;
        }
      }

      const retryTimer = setInterval(attempt, RETRY_MS);
      setTimeout(() => {
        clearInterval(retryTimer);
        reject(new Error('no leader answered in time'));
      }, REQUEST_TIMEOUT_MS);
      void attempt();
    });
  }

  function randomMember() {
    const index = Math.floor(Math.random() * node.members.length);
    return /** @type {string} */ (node.members[index]);
  }

  // A tab that is not a member is only a client.
  if (node.members.includes(node.id)) {
    resetElectionTimer();
    setInterval(heartbeat, HEARTBEAT_MS);
  }

  return {
    get: (key) => submit({ kind: 'get', key }),
    put: (key, value) => submit({ kind: 'put', key, value }),
    cas: (key, expected, value) => submit({ kind: 'cas', key, expected, value }),
    state: () => ({ role, term, commitIndex }),
  };
}

/**
 * Election Safety (Figure 3): a term has at most one leader.
 * @param {Record<string, { role: Role, term: number }>} states
 */
export function invariant(states) {
  /** @type {Map<number, string>} */
  const leaders = new Map();
  for (const [name, { role, term }] of Object.entries(states)) {
    if (role !== 'leader') continue;
    if (leaders.has(term)) throw new Error(`${leaders.get(term)} and ${name} both lead term ${term}`);
    leaders.set(term, name);
  }
}
