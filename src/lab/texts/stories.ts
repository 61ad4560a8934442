// The captions of each story, and the dialog that plays them.

export const ackBeforeDurable = {
  elected: {
    tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
  },
  written: {
    tell: 'C is cut off, and B’s disk is slow. The client sends x=1 to A.',
    on: 'B has x=1 only in memory and does not reply yet, so the client waits.',
    off: 'B acknowledges x=1 from memory. The client receives ok.',
  },
  crashed: {
    tell: 'Nodes A and B crash. B restarts without x=1, which never reached its disk.',
    on: 'The client receives unknown: the write may or may not commit.',
    off: 'The committed write x=1 is now only on A’s disk.',
  },
  newLeader: {
    tell: 'The network heals, and C wins term 3 with B’s vote. Its no-op becomes entry 3.',
  },
  asked: {
    tell: 'Node A restarts, and C’s no-op overwrites its x=1. The client reads x from C.',
    on: 'The read finds no value, which is correct: the write never returned ok.',
    off: 'The client received ok for x=1, but now x does not exist.',
  },
};

export const commitIndexAssigned = {
  elected: {
    tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
  },
  delayed: {
    tell: 'The network delays a heartbeat from A to B, which says that the log is committed up to entry 2.',
  },
  written: {
    tell: 'The client writes x=1, which is committed as entry 3. Its local read from B then returns x=1.',
  },
  arrives: {
    tell: 'The delayed heartbeat finally reaches B, after newer messages.',
    on: 'B keeps its commit index at entry 3.',
    off: 'B lowers its commit index to entry 2.',
  },
  restarted: {
    tell: 'B is cut off, times out, and persists its new term and commit index. It then restarts and replays its log up to that index.',
    on: 'B applies x=1 again.',
    off: 'B has x=1 in its log, but does not apply it.',
  },
  asked: {
    tell: 'The client makes another local read from B. Replicas may lag, but this one has already returned x=1.',
    on: 'The client gets x=1 again.',
    off: 'B has no value for x. No write is lost, but the replica went back in time.',
  },
};

export const commitOlderTerm = {
  elected: {
    tell: 'This is Figure 8 of the paper, with A to E as S1 to S5. Node A wins term 2 and commits its no-op.',
  },
  partA: {
    tell: '(a) The client sends x=1 to A. It becomes entry 3 and reaches only B. The client waits.',
  },
  partB: {
    tell: '(b) Node A is cut off. C and D elect E in term 3. E appends a different entry 3, but cannot replicate it.',
  },
  returns: {
    tell: '(c) E crashes. Node A reconnects, wins term 4, and appends its no-op as entry 4. No entries reach B.',
  },
  partC: {
    tell: '(c) Node A replicates x=1 to C and D, so a majority has it. Entry 4 is still in flight.',
    on: 'Entry 3 is from an earlier term, so A does not commit it. The client waits.',
    off: 'Node A counts replicas and commits entry 3. The client receives ok.',
  },
  partD: {
    tell: '(d) Node A crashes, and entry 4 never arrives. E wins term 5, because B, C and D have older logs. It overwrites entry 3.',
    on: 'No committed entry is lost. The client receives unknown.',
    off: 'The committed write x=1 is gone from every running node.',
  },
  partE: {
    tell: '(e) Rewind to (c). This time, entry 4 reaches a majority before A crashes.',
    on: 'Committing entry 4 also commits x=1. The client now receives ok.',
    off: 'Node A commits entry 4. The early ok was correct only by luck.',
  },
  refused: {
    tell: '(e) Node A crashes, and E requests votes in term 5. B, C and D refuse because their logs end in term 4, so x=1 is safe.',
  },
  asked: {
    tell: 'Return to ending (d), where E is the leader. The client reads x.',
    on: 'The read finds no value, which is correct: the write never returned ok.',
    off: 'The client received ok for x=1, but E has no value for x.',
  },
};

export const countsVoteTwice = {
  repeated: {
    tell: 'Node A needs three votes in term 2, but can reach only B. The network delivers B’s vote twice.',
    on: 'Node A counts two voters and remains a candidate.',
    off: 'Node A counts three votes and becomes leader.',
  },
  majority: {
    tell: 'E wins term 2 with a true majority: C, D and itself.',
    on: 'E is the only leader.',
    off: 'Both A and E are leaders in term 2.',
  },
  written: {
    tell: 'The client sends x=1 to E and receives ok.',
  },
  asked: {
    tell: 'C restarts and can now reach only A and B. The client reads x from A.',
    on: 'Node A is not the leader, so the read waits.',
    off: 'B and C confirm A’s leadership. Node A replies that x does not exist.',
  },
  healed: {
    tell: 'The network heals.',
    on: 'Node A follows E, and the client reads x=1.',
    off: 'The client received ok for x=1, but then read no value.',
  },
};

export const earlyReadIndex = {
  elected: {
    tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
  },
  written: {
    tell: 'Node A commits x=1 and returns ok to the client. It crashes before B and C learn of the commit.',
  },
  newLeader: {
    tell: 'B wins term 3, but its no-op does not reach C. B has x=1, but does not yet know that it is committed.',
  },
  asked: {
    tell: 'The client reads x from B. Heartbeats get through, so C can confirm B’s leadership.',
    on: 'B has not committed an entry in term 3, so the read waits.',
    off: 'B uses its stale commit index and replies that x does not exist.',
  },
  healed: {
    tell: 'The network heals. B commits its no-op, which also commits x=1.',
    on: 'B now responds, and the client reads x=1.',
    off: 'The client received ok for x=1, but then read no value.',
  },
};

export const forgetsVote = {
  twoCandidates: {
    tell: 'Nodes A and C cannot reach each other. Both request B’s vote in term 2, and A’s request arrives first.',
    on: 'B votes for A and rejects C.',
    off: 'B votes twice. Both A and C are leaders in term 2.',
  },
  firstWrite: {
    tell: 'The client sends x=1 to A. B stores it as entry 3, and the client receives ok.',
  },
  secondWrite: {
    tell: 'B restarts and can now reach only C. The client sends x=2 to C.',
    on: 'C is not the leader, so the write waits.',
    off: 'C sends x=2 as entry 3 in term 2. B sees a match, so it accepts but keeps x=1.',
  },
  healed: {
    tell: 'The network heals.',
    on: 'C forwards x=2 to A, which commits it as entry 4.',
    off: 'Entry 3 is committed with two different values.',
  },
  asked: {
    tell: 'The client reads x from B, and then from C.',
    on: 'Both return x=2.',
    off: 'B returns x=1, but C returns x=2.',
  },
};

export const halfAJointQuorum = {
  elected: {
    tell: 'The voters are A, B and C. D and E are learners, which replicate the log but do not vote. Node A wins term 2.',
  },
  changed: {
    tell: 'B and C are cut off. Node A starts a membership change from the old voters (A, B, C) to the new voters (A, D, E).',
    on: 'The change also needs a majority of the old voters, so it waits.',
    off: 'The new voters commit the change alone.',
  },
  written: {
    tell: 'The client sends x=1 to A. It reaches the new voters A, D and E.',
    on: 'Only one of the old voters, A, has x=1, so the client waits.',
    off: 'The new voters commit x=1. The client receives ok.',
  },
  oldVoters: {
    tell: 'B and C are unaware of the change. As a majority of the old voters, they elect B in term 3.',
    on: 'Only B can commit.',
    off: 'Both A and B can commit. This is called split brain.',
  },
  asked: {
    tell: 'The client reads x from B, the leader of the old voters. B has no value for x.',
    on: 'This is correct: x=1 is not committed, and the client never received ok.',
    off: 'But A, D and E have committed x=1, and the client received ok.',
  },
};

export const keepsTail = {
  elected: {
    tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
  },
  tail: {
    tell: 'Node A is cut off and appends x=1 and x=2. It cannot commit either, so the client receives unknown.',
  },
  newLeader: {
    tell: 'B wins term 3. Its entry 3 is a no-op, which conflicts with x=1 in A’s log.',
  },
  conflict: {
    tell: 'The network heals, and B sends its entry 3 to A.',
    on: 'Node A deletes the conflicting entry and all entries after it.',
    off: 'Node A replaces only entry 3. It keeps x=2, which takes term 3 from the entry before it.',
  },
  written: {
    tell: 'The client sends x=3 to B. It becomes entry 4, and the client receives ok.',
    on: 'All three logs end in x=3.',
    off: 'Node A seems to have entry 4 already, so it commits x=2.',
  },
  asked: {
    tell: 'The client reads x from A, and then from B.',
    on: 'Both return x=3.',
    off: 'Node A returns x=2, but B returns x=3.',
  },
};

export const leaderVotesAgain = {
  elected: {
    tell: 'C is cut off and stays in term 1. Node A wins term 2 with its own vote and B’s.',
  },
  written: {
    tell: 'The client sends x=1 to A and receives ok.',
  },
  secondVote: {
    tell: 'C requests A’s vote in term 2. Two rules forbid it: A has already voted, and C’s log is less up to date (§5.4.1).',
    on: 'Node A refuses. Either rule would be enough.',
    off: 'Node A skips both rules and votes again. Now term 2 has two leaders, A and C.',
  },
  asked: {
    tell: 'B restarts and can now reach only C. The client reads x from C.',
    on: 'C is not the leader, so the read waits.',
    off: 'B confirms C’s leadership. C replies that x does not exist.',
  },
  healed: {
    tell: 'The network heals.',
    on: 'C follows A, and the client reads x=1.',
    off: 'The client received ok for x=1, but then read no value.',
  },
};

export const lengthBeforeTerm = {
  elected: {
    tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
  },
  longLog: {
    tell: 'Node A is cut off and appends three writes that it cannot commit. Its log is now the longest.',
  },
  written: {
    tell: 'B wins term 3, replicates x=1 to C and commits it. The client receives ok, but C has not learned of the commit.',
  },
  returns: {
    tell: 'B crashes before telling C, and A reconnects. Node A’s log ends with entry 5 from term 2, and C’s with entry 4 from term 3.',
  },
  candidate: {
    tell: 'Node A requests C’s vote in term 4.',
    on: 'C refuses because its last entry has a higher term.',
    off: 'C votes for the longer log. Node A wins and overwrites x=1 on C.',
  },
  asked: {
    tell: 'C wins term 5, and the client reads x from it.',
    on: 'The client reads x=1.',
    off: 'The client received ok for x=1, but C has no value for x.',
  },
};

export const opening = {
  oneServer: {
    tell: 'The client asks one server, A, to store x=1. The server appends the write to its log and returns ok.',
  },
  itFails: {
    tell: 'Server A crashes. The client tries to read x, but gets no response.',
  },
  threeServers: {
    tell: 'Three servers can survive a crash if they agree on the data. This is called consensus. First, they elect A as leader.',
  },
  majority: {
    tell: 'The client writes x=1. The leader replicates it, and returns ok once two of the three servers have stored it.',
  },
  leaderFails: {
    tell: 'The leader crashes. B and C are still a majority, so they elect B. Each election starts a new term, and this is term 3.',
  },
  survives: {
    tell: 'The client reads x again. This time it gets a response: x=1.',
  },
  goesOn: {
    tell: 'Two servers are enough to keep working. They store x=2.',
  },
  agree: {
    tell: 'Server A restarts and catches up, so all three agree again. This algorithm is called Raft.',
  },
};

export const ownWriteNotAwaited = {
  elected: {
    tell: 'Node A is elected in term 2. Like every new leader, it first commits an empty entry, called a no-op.',
  },
  written: {
    tell: 'C is cut off, and A’s disk is slow. The client sends x=1 to A, and B stores it.',
    on: 'Node A has x=1 only in memory and does not count itself, so the client waits.',
    off: 'Node A counts the copy in its memory. The client receives ok.',
  },
  crashed: {
    tell: 'Nodes A and B crash. Node A restarts without x=1, which never reached its disk.',
    on: 'The client receives unknown: the write may or may not commit.',
    off: 'The committed write x=1 is now only on B’s disk.',
  },
  newLeader: {
    tell: 'The network heals, and C wins term 3 with A’s vote. Its no-op becomes entry 3.',
  },
  asked: {
    tell: 'B restarts, and C’s no-op overwrites its x=1. The client reads x from C.',
    on: 'The read finds no value, which is correct: the write never returned ok.',
    off: 'The client received ok for x=1, but now x does not exist.',
  },
};

export const readWithoutQuorum = {
  written: {
    tell: 'Node A wins term 2. The client writes x=1 and receives ok.',
  },
  deposed: {
    tell: 'Node A is cut off, and B wins term 3. Node A has not noticed yet, and still acts as the leader.',
  },
  overwritten: {
    tell: 'The client sends x=2 to B and receives ok.',
  },
  asked: {
    tell: 'The client reads x from A.',
    on: 'Node A tries to confirm its leadership. No follower responds, so the read waits.',
    off: 'Node A immediately returns x=1.',
  },
  healed: {
    tell: 'The network heals, and A follows B.',
    on: 'The client reads x=2.',
    off: 'The client received ok for x=2, but then read the stale x=1.',
  },
};

export const voteBeforeDurable = {
  slowVote: {
    tell: 'Node A cannot reach C, and requests B’s vote in term 2. B’s disk is slow.',
    on: 'B’s vote is only in memory, so it does not reply yet. Node A waits.',
    off: 'B sends a vote that is only in memory, and A wins term 2.',
  },
  forgotten: {
    tell: 'B crashes before persisting its vote, and restarts. Node A is now cut off.',
    on: 'B has forgotten a vote that was never counted.',
    off: 'B has forgotten the vote that made A the leader.',
  },
  secondVote: {
    tell: 'C also requests votes in term 2, and B votes for it.',
    on: 'C is the only leader.',
    off: 'Both A and C are leaders in term 2.',
  },
  written: {
    tell: 'The client sends x=1 to C and receives ok.',
  },
  asked: {
    tell: 'B restarts again and can now reach only A. The client reads x from A.',
    on: 'Node A is not the leader, so the read waits.',
    off: 'B confirms A’s leadership. Node A replies that x does not exist.',
  },
  healed: {
    tell: 'The network heals.',
    on: 'Node A follows C, and the client reads x=1.',
    off: 'The client received ok for x=1, but then read no value.',
  },
};

// Story dialog

export const openingTitle = 'Why consensus?';
export const missingTitle = 'Story not found';
export const pictures = 'Diagrams';
export const ruleOn = 'Rule on';
export const ruleOff = 'Rule off';
export const close = 'Close';
export const lessons = 'Go to the lessons';
export const openTab = 'Open another tab';
export const startNode = 'Run a real node';
export const linearizable = 'Linearizable: one server could give these results.';
export const notLinearizable = 'Not linearizable: no single server could give these results.';

export function progress(step: number, steps: number): string {
  return `${step} of ${steps}`;
}

export function violated(invariant: string): string {
  return `First violated invariant: “${invariant}”.`;
}

export function missing(name: string): string {
  return `There is no story named “${name}”. Available stories:`;
}
