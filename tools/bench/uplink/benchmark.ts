import { rowOf, type Benchmark, type Measured } from '../benchmark.ts';
import { transmissionMs } from './line.ts';
import { findMissing, runTransfer } from './sandbox.ts';
import type { TransferResult } from './transfer.ts';
import { IMPORT, payloadBytesOf, WORKLOADS, type Workload } from './workloads.ts';

const NAME = 'uplink';
const QUICK: Workload = { ...IMPORT, name: '90 KB import on DSL', data: { ...IMPORT.data, values: 90 } };

export const uplink: Benchmark = {
  name: NAME,
  about: 'large transfers over slow lines, with real packets (one run each; needs Linux, root and socat)',
  isLong: true,
  findMissing,
  note: `Each device is a Chromium in its own network namespace, behind a line with a rate, a queue and a delay, but no random loss.
Each member holds a lock and writes twice a second. A transfer ends when every member has the data. The payload is the
values that the leader must send: one copy per member outside its local network, or one for a newcomer. The bytes sent are all IP packets on its uplink.`,
  run: async ({ isQuick, testbed, tell }) => {
    const figures: Measured[] = [];
    for (const workload of isQuick ? [QUICK] : WORKLOADS)
      for (const route of ['direct', 'relayed'] as const) {
        const name = `${workload.name}, ${route}`;
        tell(name);
        const result = await runTransfer(workload, route, testbed);
        tell(`the router stalled for at most ${result.stallMs} ms`);
        figures.push(...figuresOf(name, workload, result));
      }
    return figures.map((figure) => rowOf(NAME, figure));
  },
};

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
    ...Object.entries(result.failures).map(([failure, count]): Measured => ({
      figure: `${name}: ${failure}`,
      unit: 'times',
      values: [count],
      target: { bound: 'at most', limit: 0, of: 'value' },
    })),
  ];
}
