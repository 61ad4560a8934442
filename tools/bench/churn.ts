import { runMeeting, type MeetingPolicy, type MeetingResult } from '../../src/sim/scenarios/tabs/meeting.ts';
import { rowOf, type BenchContext, type Benchmark, type Row } from './benchmark.ts';

const POLICIES: readonly MeetingPolicy[] = [
  { quorum: 'fixed', voters: 3 },
  { quorum: 'dynamic', voters: 3 },
  { quorum: 'dynamic', voters: 5 },
];
const MEETINGS = { count: 100, durationMs: 3_600_000 };
const MEETINGS_IF_QUICK = { count: 1, durationMs: 300_000 };
/** An election is shorter than this, so a longer outage means a lost quorum. */
const LOST_MS = 30_000;

export const churn: Benchmark = {
  name: 'churn',
  about: 'write downtime in simulated meetings where users join and leave',
  isLong: true,
  note: `Each of ${MEETINGS.count} simulated meetings lasts an hour, with 3 to 12 people. A user joins or closes their tab once a minute
on average, and a tenth of them leave without notice. People may come back. The user who has been present longest writes every 100 ms, and a gap
of more than 250 ms counts as an outage. Idle periods are skipped, except for the time that decides when a returning member may vote.`,
  importsSources: true,
  run: async (context) => {
    const rows: Row[] = [];
    for (const policy of POLICIES) rows.push(...(await meetings(context, policy)));
    return rows;
  },
};

async function meetings(
  { isQuick, checkInterrupt, tell }: BenchContext,
  policy: MeetingPolicy,
): Promise<Row[]> {
  const { count, durationMs } = isQuick ? MEETINGS_IF_QUICK : MEETINGS;
  const name = `${policy.quorum}, ${policy.voters} voters`;
  const results: MeetingResult[] = [];
  for (let seed = 1; seed <= count; seed += 1) {
    checkInterrupt();
    results.push(await runMeeting(seed, policy, durationMs));
    if (seed % 10 === 0) tell(`${name}: ${seed} of ${count} meetings`);
  }
  const outageMs = results.reduce((sum, result) => sum + result.outageMs, 0);
  const { length: lost } = results.filter(({ longestOutageMs }) => longestOutageMs > LOST_MS);
  return [
    rowOf('churn', {
      figure: `${name}: time in which those present cannot write`,
      unit: '%',
      values: [(100 * outageMs) / (count * durationMs)],
      target: { bound: 'at most', limit: 0.1, of: 'value' },
    }),
    rowOf('churn', {
      figure: `${name}: with an outage of more than 30 s`,
      unit: 'meetings',
      values: [lost],
    }),
  ];
}
