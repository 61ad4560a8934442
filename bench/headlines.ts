export interface Headline {
  readonly label: string;
  readonly benchmark: string;
  readonly figure: string;
}

/** The rows at the top of the saved page. */
export const HEADLINES: readonly Headline[] = [
  { label: 'A write through the leader, on one machine: p50', benchmark: 'commit', figure: 'library: p50' },
  {
    label: 'Throughput, with 256 writes in flight',
    benchmark: 'throughput',
    figure: 'library, 256 in flight',
  },
  {
    label: 'A linearizable read through a follower: p50',
    benchmark: 'read',
    figure: 'library, follower, 1 in flight: p50',
  },
  {
    label: 'A follower’s write over a round trip of 200 ms: p50',
    benchmark: 'network',
    figure: 'a follower’s write: p50',
  },
  {
    label: 'A follower’s write with 2 % loss at each end: p95',
    benchmark: 'network',
    figure: 'a follower’s write, 2 % loss: p95',
  },
  {
    label: 'A follower loses its leader, in ten minutes at 600 ms and 5 % loss',
    benchmark: 'bad-network',
    figure: 'a follower lost its leader',
  },
  { label: 'The traffic of an idle follower', benchmark: 'network', figure: 'an idle follower: traffic' },
  {
    label: 'The time without a commit after the leader crashes',
    benchmark: 'failover',
    figure: 'without a commit',
  },
];
