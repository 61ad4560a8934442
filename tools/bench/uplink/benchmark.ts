import { rowOf, type BenchContext, type Benchmark, type Measured, type Row } from '../benchmark.ts';
import { findCommit, RELEASE } from '../earlier.ts';
import { spreadOf } from '../statistics.ts';
import { transmissionMs } from './line.ts';
import { findMissing, runTransfer } from './sandbox.ts';
import type { TransferResult } from './transfer.ts';
import {
  FAST_IMPORT,
  IMPORT,
  payloadBytesOf,
  SLOW_MEMBER_WORKLOADS,
  WORKLOADS,
  type Workload,
} from './workloads.ts';

const NAME = 'uplink';
const QUICK: Workload = { ...IMPORT, name: '90 KB import on DSL', data: { ...IMPORT.data, values: 90 } };
const SLOW_MEMBER_FIGURES = [
  ['until it is acknowledged', 'acknowledgedMs'],
  ['slowest small write of the others', 'slowestWriteMs'],
  ['until the slow member has it', 'elapsedMs'],
] as const;

export const uplink: Benchmark = {
  name: NAME,
  about: 'large transfers over slow lines, with real packets (one run each; needs Linux, root and socat)',
  isLong: true,
  findMissing,
  note: `Each device is a Chromium in its own network namespace, behind a line with a rate, a queue and a delay, but no random loss.
Each member holds a lock and writes twice a second. A transfer ends when every member has the data. The payload is the
values that the leader must send: one copy per member outside its local network, or one for a newcomer. The bytes sent are all IP packets on its uplink.
The slow phone and the distant member are learners in a room of four. Their baseline is the same room with a fast learner.`,
  run: async (context) => {
    const { isQuick, testbed, tell } = context;
    const figures: Measured[] = [];
    for (const workload of isQuick ? [QUICK] : WORKLOADS)
      for (const route of ['direct', 'relayed'] as const) {
        const name = `${workload.name}, ${route}`;
        tell(name);
        const result = await runTransfer(workload, route, testbed);
        tell(`the router stalled for at most ${result.stallMs} ms`);
        figures.push(...figuresOf(name, workload, result));
      }
    const rows = figures.map((figure) => rowOf(NAME, figure));
    return isQuick ? rows : [...rows, ...(await slowMemberRows(context))];
  },
};

async function slowMemberRows({ testbed, tell }: BenchContext): Promise<Row[]> {
  tell(FAST_IMPORT.name);
  const fast = await runTransfer(FAST_IMPORT, 'direct', testbed);
  const rows: Row[] = [];
  for (const workload of SLOW_MEMBER_WORKLOADS) {
    tell(workload.name);
    const result = await runTransfer(workload, 'direct', testbed);
    tell(`${workload.name}, ${RELEASE.name}`);
    const earlier = await runTransfer(workload, 'direct', await testbed.earlier(findCommit(RELEASE.commit)));
    for (const [figure, field] of SLOW_MEMBER_FIGURES) {
      const secondsOf = (each: TransferResult): number[] => [each[field] / 1000];
      const row = rowOf(NAME, {
        figure: `${workload.name}: ${figure}`,
        unit: 's',
        values: secondsOf(result),
        baseline: { what: 'a fast learner', values: secondsOf(fast) },
      });
      rows.push({ ...row, others: [{ what: RELEASE.name, ...spreadOf(secondsOf(earlier)) }] });
    }
    rows.push(...failuresOf(workload.name, result).map((figure) => rowOf(NAME, figure)));
  }
  return rows;
}

function figuresOf(name: string, workload: Workload, result: TransferResult): Measured[] {
  const payloadBytes = payloadBytesOf(workload);
  return [
    {
      figure: `${name}: time`,
      unit: 's',
      values: [result.elapsedMs / 1000],
      baseline: {
        what: 'the line’s limit',
        values: [transmissionMs(payloadBytes, workload.line.upMbps) / 1000],
      },
      target: { bound: 'at most', limit: 2 },
    },
    {
      figure: `${name}: the leader sends`,
      unit: 'MB',
      values: [result.sentBytes / 1e6],
      baseline: { what: 'the payload', values: [payloadBytes / 1e6] },
      // After an election, another device may have sent the rest.
      ...(result.failures.elections === 0 && { target: { bound: 'at most', limit: 1.4 } }),
    },
    {
      figure: `${name}: slowest small write of the others`,
      unit: 's',
      values: [result.slowestWriteMs / 1000],
      target: { bound: 'at most', limit: 2, of: 'value' },
    },
    ...failuresOf(name, result),
  ];
}

function failuresOf(name: string, { failures }: TransferResult): Measured[] {
  return Object.entries(failures).map(([failure, count]) => ({
    figure: `${name}: ${failure}`,
    unit: 'times',
    values: [count],
    target: { bound: 'at most', limit: 0, of: 'value' },
  }));
}
