// Challenges

export const about =
  'You control the client and the faults. Election timeouts are disabled, so start with Elect. The ' +
  'invariants and the linearizability checker grade your run.';
export const choose = 'Challenge';
export const none = 'Choose one';
export const hint = 'Hint';
export const again = 'Start again';
export const solved = 'Solved. Share this link as your solution. It replays your run and grades it again.';
export const notGraded =
  'This run is not graded because its cluster settings differ from the challenge’s. Choose a challenge to start again.';
export const met = 'Met:';
export const missing = 'Missing:';
export const noCalls = 'No client requests yet.';

export const challenges = {
  'two-at-once': {
    title: 'Two leaders',
    goal: 'Make two nodes act as leader at the same time.',
    hint: 'A leader steps down when it sees a higher term. What if no messages reach it?',
  },
  'shorter-log': {
    title: 'A shorter log wins',
    goal: 'Elect a node whose log is not the longest.',
    hint: 'A candidate needs only a majority of the votes. A leader that is cut off still appends writes to its own log.',
  },
  'unknown-write': {
    title: 'Unknown, but committed',
    goal: 'Make a write return unknown, and then read its value.',
    hint:
      'A write returns unknown after 2 simulated seconds without a response (8 real seconds at 1/4 speed). ' +
      'Its entry stays in the leader’s log.',
  },
  'stale-read': {
    title: 'A stale read',
    goal: 'One rule is disabled: the leader serves reads without confirming its leadership. Read a stale value.',
    hint: 'You need two leaders. Write to the new one, and wait for the response.',
  },
  'lost-write': {
    title: 'A lost write',
    goal:
      'One rule is disabled: followers acknowledge entries before persisting them. Disk writes take 300 ms ' +
      'of simulated time. Lose a write that returned ok, and prove it with a read.',
    hint:
      'Elect a leader, and wait until its no-op is committed and on every disk. Write a value and press ' +
      'Next commit, which pauses at the ok, before the entry is on disk. A crash loses unfinished disk ' +
      'writes.',
  },
};

export const conditions = {
  twoLeaders: 'Two running nodes are leaders at the same time.',
  shorterLogWins: 'A node wins an election while another node has a longer log.',
  unknownWrite: 'A write returns unknown.',
  unknownIsRead: 'A read returns a value that only that write could have set.',
  acknowledged: 'A write returns ok.',
  leaderLacksWrite: 'A later leader does not have that write.',
  staleRead: 'A read that begins after the ok returns an older value, or none.',
  noViolation: 'No invariant is violated.',
  linearizable: 'The history is linearizable.',
  notLinearizable:
    'The history is not linearizable, even if unknown writes can take effect at any later time.',
};

export const moves = {
  read: 'Read',
  elect: 'Elect',
  crash: 'Crash',
  restart: 'Restart',
  cutOff: 'Isolate',
  heal: 'Heal',
};

export const outcomes = { ok: 'ok', failed: 'failed', unknown: 'unknown', waiting: 'pending' };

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

// Rule switches

export const aboutStories =
  'Each story shows what goes wrong without a rule. To try it yourself, disable the rule. This starts ' +
  'a new free play run, and shows how to provoke a violation. The run pauses when one happens.';
export const howTo = 'To provoke a violation:';
export const where =
  'Stop when the headline reports the violation. Click a node or a link for its actions, some of which are under More. ' +
  'To put or get at a node, choose it as Your node. Times are simulated, and Details has the speed and the skip buttons.';
export const story = 'Watch the story';
export const inForce = 'Enabled in free play';
export const isOff = '(off)';

// Time bar

export const time = 'Simulated time';
export const run = 'Run';
export const pause = 'Pause';
export const speed = 'Speed';
export const moment = 'Moment';
export const next = 'Next';
export const toPresent = 'Back to the present';
export const milestones = { message: 'Message', election: 'Election', commit: 'Commit', state: 'State' };

export function nextOf(milestone: keyof typeof milestones): string {
  return `Next ${milestone}`;
}

export function times(factor: number): string {
  return factor < 1 ? `1/${Math.round(1 / factor)} ×` : `${factor} ×`;
}

export function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(2)} s`;
}

export function rewindTo(ms: number): string {
  return `Rewind to ${seconds(ms)}`;
}
