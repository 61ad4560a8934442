import type { Remote } from 'comlink';
import { checkKey, checkValue } from '../../../shared/base/text-checks.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { SILENT, timeoutOf } from '../../../tab/index.ts';
import type { Failure, LabInstruction, Tabraft } from '../../model/api.ts';
import { aboutHang } from '../../../harness/module/path.ts';
import type { Call, CallResult, RecordCall } from './check/entries.ts';
import type { LabNodeApi } from '../../node/contract.ts';

type RemoteNode = Remote<LabNodeApi>;

/** Makes a call to this tab's worker. Resolves with a failure if there is no node, or it does not answer in time. */
export type WithNode = <T>(
  timeoutMs: number,
  call: (node: RemoteNode) => Promise<T | Failure>,
) => Promise<T | Failure>;

const MAX_STALL_MS = 3_600_000;
const NO_MODULE = 'There is no algorithm of yours. Start the server with --algorithm FILE.';

/** Implements `tabraft.custom`, which calls the module that the server was given with `--algorithm`. */
export function createCustom(
  { algorithm, limits, timing }: PageConfig,
  withNode: WithNode,
  record: RecordCall,
): Tabraft['custom'] {
  async function ask<T>(
    options: { timeoutMs?: number } | undefined,
    problem: string | null,
    call: (node: RemoteNode, timeoutMs: number) => Promise<T | Failure>,
    around = (run: () => Promise<T | Failure>): Promise<T | Failure> => run(),
  ): Promise<T | Failure> {
    const timeoutMs = timeoutOf(options, timing.requestTimeoutMs, (text) => new TypeError(text));
    if (algorithm === undefined || problem !== null)
      return { outcome: 'failed', code: 'invalid', reason: problem ?? NO_MODULE };
    const result = await around(() => withNode<T>(timeoutMs, (node) => call(node, timeoutMs)));
    return result === SILENT ? { ...SILENT, reason: aboutHang(algorithm) } : result;
  }
  const recorded =
    (call: Call) =>
    <R extends CallResult>(run: () => Promise<R>): Promise<R> =>
      record(call, run);
  const problemOf = (key: string, ...values: (string | null)[]): string | null =>
    values.reduce(
      (problem, value) => problem ?? checkValue(value, limits.valueBytes),
      checkKey(key, limits.keyBytes),
    );

  return {
    get: (key, options) =>
      ask(
        options,
        problemOf(key),
        (node, ms) => node.customGet(key, ms),
        recorded({ f: 'get', algorithm: 'custom', key }),
      ),
    put: (key, value, options) =>
      ask(
        options,
        problemOf(key, value),
        (node, ms) => node.customPut(key, value, ms),
        recorded(writeOf({ op: 'SET', key, val: value })),
      ),
    cas: (key, expected, value, options) =>
      ask(
        options,
        problemOf(key, expected, value),
        (node, ms) => node.customCas(key, expected, value, ms),
        recorded(writeOf({ op: 'ASSERT', key, val: expected }, { op: 'SET', key, val: value })),
      ),
    status: (options) => ask(options, null, (node, ms) => node.customStatus(ms)),
    stallDisk(ms) {
      const isValid = typeof ms === 'number' && ms >= 0 && ms <= MAX_STALL_MS;
      const problem = isValid ? null : `ms: expected a number from 0 to ${MAX_STALL_MS}`;
      return ask(undefined, problem, (node) => node.stallDisk(ms));
    },
  };
}

function writeOf(...instructions: LabInstruction[]): Call {
  return { f: 'write', algorithm: 'custom', instructions, session: null };
}
