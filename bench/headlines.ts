/** A line of the short page. If a pattern matches several figures, the line shows the largest. */
export type Headline = readonly [label: string, benchmark: string, figure: string | RegExp];

/** The lines of the short page, by subject. */
export const HEADLINES: Readonly<Record<string, readonly Headline[]>> = {
  'Latency, p50': [
    ['A write through the leader', 'commit', 'library: p50'],
    ['A write through a follower', 'commit-follower', 'library: p50'],
    ['A write through a follower, over a round trip of 200 ms', 'network', 'a follower’s write: p50'],
    ['An action through a follower, over a round trip of 200 ms', 'actions', 'a follower’s action: p50'],
    ['Twelve actions on one key at once, over a round trip of 200 ms', 'actions', 'twelve actions at once'],
    [
      'A channel’s value among twelve tabs, over a round trip of 200 ms',
      'channels',
      '12 senders: to a connected tab: p50',
    ],
    ['A linearizable read through a follower', 'read', 'library, follower, 1 in flight: p50'],
  ],
  Throughput: [
    ['256 writes in flight', 'throughput', 'library, 256 in flight'],
    ['2,048 writes in flight', 'throughput', 'library, 2,048 in flight'],
    ['256 writes of 4 KiB in flight', 'throughput', 'library, 256 in flight, 4 KiB'],
    ['256 writes in flight through a follower', 'throughput', 'library, 256 in flight through a follower'],
    ['256 actions in flight on one key', 'actions', '256 in flight through the leader'],
  ],
  'Size and memory': [
    ['The library and its worker, with gzip', 'size', 'library and worker together'],
    ['The memory of three tabs with 100 MB of state', 'state', '100 MB of 60 KB values: memory'],
    [
      'The memory of one tab for each of a million small keys',
      'state',
      '1,000,000 keys: memory for each key',
    ],
    ['The traffic of an idle follower', 'network', 'an idle follower: traffic'],
  ],
  'Joining and reloading': [
    ['Three tabs of the lab form a cluster', 'form', 'until ready'],
    [
      'A new member loads the page and writes, over the relay at 150 ms',
      'join',
      'a new member over the relay',
    ],
    ['The same where a direct path exists', 'join', 'a new member where a direct path exists'],
    ['A wiped member gets 50 MB and votes again', 'catch-up', 'until it votes'],
    ['A tab with 100,000 keys reloads', 'reload', 'with snapshots: until caught up'],
    ['A tab with 100 MB reloads', 'state', '100 MB of 60 KB values: a reload until it has caught up'],
  ],
  Guests: [
    ['A guest is ready, over a round trip of 200 ms', 'guests', 'far, empty: until ready'],
    ['A guest is ready beside 10 MB that it may not read', 'guests', 'far, 10 MB: until ready'],
    [
      'A write that 100 guests watch, on the same two cores',
      'guest-crowd',
      '5 writes a second: a write: p50',
    ],
    ['A write that 100 guests watch, simulated', 'guest-crowd', 'simulated, 5 writes a second: a write: p50'],
    ['The busiest of three members, with 100 guests', 'guest-crowd', 'the member with the most guests'],
  ],
  Pauses: [
    ['The leader’s tab closes', 'churn', 'the pause after the leader’s tab closes'],
    ['The leader’s tab crashes', 'failover', 'without a commit'],
    [
      'The time without writes in meetings, with `dynamic` and five voters',
      'churn',
      /^dynamic, 5 voters: time/,
    ],
    ['The longest pause while a large state is written', 'write-pauses', /longest pause/],
  ],
};
