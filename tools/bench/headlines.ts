import { FAR, HOME_LINE } from './distance.ts';

/** A row of the performance page, and the saved figure that it shows. */
export type Headline = readonly [label: string, benchmark: string, figure: string];

export interface HeadlineTable {
  readonly title: string;
  /** Shown next to each figure: its baseline, or a column for each other product. Absent: nothing. */
  readonly comparesWith?: 'baseline' | 'products';
  readonly headlines: readonly Headline[];
}

/** The defaults of `--headlines`. They keep the run to about 15 minutes, so that every release can repeat it. */
export const HEADLINE_DEFAULTS = { runs: 5, durationMs: 1000 };

export const HEADLINE_TABLES: readonly HeadlineTable[] = [
  {
    title: `Between devices, ${HOME_LINE.roundTripMs} ms round trip`,
    comparesWith: 'products',
    headlines: [
      ['A follower’s write is acknowledged', 'peers', 'a follower’s write is confirmed'],
      ['The leader’s write appears on another device', 'peers', 'the leader’s write shows on another device'],
      [
        'A follower’s write appears on another follower',
        'peers',
        'a follower’s write shows at the third voter',
      ],
      ['A guest’s action completes', 'peers', 'a relayed guest’s action, with a view open'],
      [
        'Writes resume after the leader goes offline',
        'peers',
        'the leader’s device goes silent, until a write shows',
      ],
      [
        'A guest’s action completes after its host goes offline',
        'peers',
        'a guest’s host goes silent, until its action completes',
      ],
      ['First visit, member', 'peers', 'a member’s link, until its data shows'],
      ['First visit, guest', 'peers', 'a guest’s link, until its data shows'],
      ['First visit, member of the tutorial’s app', 'peers', 'the tutorial’s app: a member’s first visit'],
      ['First visit, guest of the tutorial’s app', 'peers', 'the tutorial’s app: a guest’s first visit'],
      ['Reload, member', 'peers', 'a member reloads, until its data shows'],
      ['Reload, guest', 'peers', 'a guest reloads, until its data shows'],
      ['Reload, guest with `cache: true`', 'peers', 'a guest reloads, with `cache: true`'],
      ['Download on a member’s first visit', 'peers', 'a member’s download until then'],
    ],
  },
  {
    title: 'Three tabs in one browser',
    comparesWith: 'products',
    headlines: [
      ['A write is acknowledged', 'peers-local', 'a write is confirmed'],
      [
        'Writes resume after the leader’s tab closes',
        'peers-local',
        'the leader’s tab closes, until a write shows',
      ],
      ['Opening another tab', 'peers-local', 'a further tab, until its data shows'],
      ['Memory when idle', 'peers-local', 'three idle tabs: memory'],
    ],
  },
  {
    title: 'Under continuous load',
    comparesWith: 'baseline',
    headlines: [
      ['Write latency on the leader', 'etcd', 'one write: p50, against bare replication'],
      ['', 'etcd', 'one write: p50, against etcd'],
      ['Read latency on a follower', 'read', 'library, follower, 1 in flight: p50'],
      ['Throughput, 256 writes in flight', 'etcd', '256 in flight, against bare replication'],
      ['', 'etcd', '256 in flight, against etcd'],
      ['CPU time at that rate', 'etcd', '256 in flight: CPU time, against etcd'],
      ['A script in the lab, 256 in flight', 'throughput', 'lab in the foreground, 256 in flight'],
      ['ABD in the lab, 256 in flight', 'throughput', 'lab, 256 in flight with ABD'],
      ['The example register, 256 in flight', 'throughput', 'lab, 256 in flight with the example register'],
      [
        'CPU time of a write under `tabraft.check`',
        'throughput',
        'lab, 256 in flight under a check: CPU time',
      ],
      ['The lab’s `performance` test, 64 in flight', 'throughput', 'the lab’s performance test'],
      [
        `Twelve concurrent actions on one key, ${FAR.roundTripMs} ms round trip`,
        'actions',
        'twelve actions at once',
      ],
    ],
  },
  {
    title: 'Size',
    headlines: [
      ['The library and its worker, with gzip', 'size', 'library and worker together'],
      ['`tabraft/actions`, in addition', 'size', 'actions'],
      ['`tabraft/guest`, standalone', 'size', 'guest'],
    ],
  },
];

export const HEADLINE_BENCHMARKS: readonly string[] = [
  ...new Set(HEADLINE_TABLES.flatMap(({ headlines }) => headlines.map(([, benchmark]) => benchmark))),
];

/** The sentences of the project's README. They use only figures from the tables above. */
export function summaryOf(valueOf: (benchmark: string, figure: string) => string): string[] {
  const latency = valueOf('etcd', 'one write: p50, against etcd');
  const throughput = valueOf('etcd', '256 in flight, against etcd');
  const handover = valueOf('peers-local', 'the leader’s tab closes, until a write shows');
  const failover = valueOf('peers', 'the leader’s device goes silent, until a write shows');
  const size = valueOf('size', 'library and worker together');
  return [
    `On one machine under continuous load, a write takes ${latency}, and concurrent writes reach ${throughput}.`,
    `Failover takes ${handover} when the leader's tab closes in the same browser, and ${failover} when a remote leader goes offline.`,
    `The library adds ${size} gzipped. The guest client alone is ${valueOf('size', 'guest')}.`,
  ];
}
