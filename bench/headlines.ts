/** A line of the users' page. */
export type Headline = readonly [label: string, benchmark: string, figure: string];

/** The lines of the users' page, by subject. They fit on one screen, and one run measures them all. */
export const HEADLINES: Readonly<Record<string, readonly Headline[]>> = {
  'Between homes, at a round trip of 200 ms': [
    ['A write', 'network', 'a follower’s write: p50'],
    ['An action', 'actions', 'a follower’s action: p50'],
    ['Twelve actions on one key at once', 'actions', 'twelve actions at once'],
    ['A guest is ready, after its page has loaded', 'guests', 'far, empty: until ready'],
  ],
  'From the page’s HTML to the first write, at 150 ms': [
    ['A new room', 'join', 'founding a room'],
    ['A new member, over the relay', 'join', 'a new member over the relay'],
  ],
  'On one machine, each write or read right after the last': [
    ['A write of the leader', 'commit', 'library: p50'],
    ['A read of a follower', 'read', 'library, follower, 1 in flight: p50'],
    ['Writes, with 256 in flight', 'throughput', 'library, 256 in flight'],
    ['100 guests answer at once, on a busy page', 'guest-burst', '100 guests, busy page'],
    ['The pause when the leader’s tab closes', 'goodbye', 'the pause after the leader’s tab closes'],
    ['The pause when it crashes', 'failover', 'without a commit'],
  ],
  Size: [
    ['The library and its worker, with gzip', 'size', 'library and worker together'],
    ['`tabraft/actions` adds', 'size', 'actions'],
    ['`tabraft/guest`, without the rest of the library', 'size', 'guest'],
  ],
};

export const HEADLINE_BENCHMARKS: readonly string[] = [
  ...new Set(Object.values(HEADLINES).flatMap((lines) => lines.map(([, benchmark]) => benchmark))),
];
