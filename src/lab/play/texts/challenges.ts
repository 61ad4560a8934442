export const about =
  'You play the client and the faults. Here no timer runs out by itself, so begin with Elect. The invariants and the linearizability checker grade your run.';
export const choose = 'Challenge';
export const none = 'Choose one';
export const hint = 'Hint';
export const again = 'Start again';
export const solved = 'Solved. Share this link as your solution. It replays your run and grades it again.';
export const notGraded =
  'This run has the name of a challenge, but another cluster. It is not graded. Choose a challenge to start it.';
export const met = 'Met:';
export const missing = 'Missing:';
export const noCalls = 'The client has asked nothing yet.';

export const challenges = {
  'two-at-once': {
    title: 'Two leaders',
    goal: 'Make two nodes lead at the same moment.',
    hint: 'A leader steps down when it hears of a later term. What if it hears nothing?',
  },
  'shorter-log': {
    title: 'A shorter log wins',
    goal: 'Elect a node whose log is not the longest.',
    hint: 'A candidate needs only a majority of the votes. A leader that is cut off still appends writes to its own log.',
  },
  'unknown-write': {
    title: 'Unknown, and yet it happens',
    goal: 'Get a write that ends as unknown. Then read its value.',
    hint: 'A write that gets no answer for 2 simulated seconds ends as unknown. At speed 1/4, you wait 8 seconds for that. Its entry stays in the leader’s log.',
  },
  'stale-read': {
    title: 'A stale read',
    goal: 'One rule is off: a leader answers a read without checking that it still leads. Read a value that is out of date.',
    hint: 'You need two leaders. Write at the new one, and wait for the answer.',
  },
  'lost-write': {
    title: 'A lost write',
    goal: 'One rule is off: a follower acknowledges an entry before it has stored it. Disks take 300 ms of simulated time. Lose a write that was answered with ok, and show that with a read.',
    hint: 'Elect a leader, and wait until its no-op is committed and on all disks. Then write. Next commit then stops at the ok, before the disks have the entry. A crash loses what a disk is still writing.',
  },
};

export const conditions = {
  twoLeaders: 'Two nodes lead at the same moment, and neither has crashed.',
  shorterLogWins: 'A node wins an election while another node has a longer log.',
  unknownWrite: 'A write ends as unknown.',
  unknownIsRead: 'A read returns the value that only this write has written.',
  acknowledged: 'A write is answered with ok.',
  leaderLacksWrite: 'A later leader does not have that write.',
  staleRead: 'A read that begins after the ok returns an older value, or none.',
  noViolation: 'No invariant is violated.',
  linearizable: 'The checker finds the history linearizable.',
  notLinearizable:
    'The checker finds the history not linearizable. It assumes that an unknown write may happen at any later time.',
  singleCalls: 'Each call reads or writes one key, without a condition.',
};

export const moves = {
  read: 'Read',
  elect: 'Elect',
  crash: 'Crash',
  restart: 'Restart',
  cutOff: 'Cut off',
  heal: 'Heal',
};

export const outcomes = { ok: 'ok', failed: 'failed', unknown: 'unknown', waiting: 'no answer yet' };

export function numbered(place: number, title: string): string {
  return `${place}. ${title}`;
}

export function write(key: string, value: string | null): string {
  return `Write ${key}=${value ?? 'nothing'}`;
}

export function moveAt(move: string, name: string): string {
  return `${move}: ${name}`;
}

export function found(key: string, value: string | null): string {
  return value === null ? `${key} has no value` : `${key}=${value}`;
}

export function call(asked: string, name: string, answer: string): string {
  return `${asked} at ${name}: ${answer}`;
}
