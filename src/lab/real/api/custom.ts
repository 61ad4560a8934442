import type { Remote } from 'comlink';
import { checkKey, checkValue } from '../../../shared/base/text-checks.ts';
import type { PageConfig } from '../../../shared/config/schema.ts';
import { SILENT, timeoutOf, type DataCalls } from '../../../tab/index.ts';
import type { Failure, LabInstruction, Tabraft } from '../../model/api.ts';
import { messageOf } from '../../../core/common/error-text.ts';
import { toJson } from '../../../harness/module/json.ts';
import { keyCalls, toKeyResult } from '../../../harness/module/key-calls.ts';
import type { InvokeResult } from '../../../harness/workloads/workload.ts';
import { aboutHang, NO_MODULE } from '../../../harness/module/path.ts';
import type { Call, RecordCall } from './check/entries.ts';
import type { LabNodeApi } from '../../node/contract.ts';

type RemoteNode = Remote<LabNodeApi>;

/** Makes a call to this tab's worker. Resolves with a failure if there is no node, or it does not answer in time. */
export type WithNode = <T>(
  timeoutMs: number,
  call: (node: RemoteNode) => Promise<T | Failure>,
) => Promise<T | Failure>;

export interface CustomDeps {
  readonly config: PageConfig;
  readonly calls: Pick<DataCalls, 'call'>;
  readonly record: RecordCall;
}

const MAX_STALL_MS = 3_600_000;

type KeyArguments = readonly [key: string, first: string | null, second: string | null];

/** The register's methods as `tabraft.check` records them. */
const KEY_CALLS = new Map<string, (...args: KeyArguments) => Call>([
  ['get', (key) => ({ f: 'get', algorithm: 'custom', key })],
  ['put', (key, val) => writeOf({ op: 'SET', key, val })],
  ['cas', (key, expected, val) => writeOf({ op: 'ASSERT', key, val: expected }, { op: 'SET', key, val })],
]);

/** Implements `tabraft.custom`, which calls the module that the server was given with `--algorithm`. */
export function createCustom({ config, calls, record }: CustomDeps, withNode: WithNode): Tabraft['custom'] {
  const { algorithm, limits, timing } = config;

  async function ask<T>(
    options: { timeoutMs?: number } | undefined,
    problem: string | null,
    call: (timeoutMs: number) => Promise<T | Failure>,
  ): Promise<T | Failure> {
    const timeoutMs = timeoutOf(options, timing.requestTimeoutMs, (text) => new TypeError(text));
    if (algorithm === undefined || problem !== null)
      return { outcome: 'failed', code: 'invalid', reason: problem ?? NO_MODULE };
    const result = await call(timeoutMs);
    return result === SILENT ? { ...SILENT, reason: aboutHang(algorithm) } : result;
  }

  async function invoke(
    f: string,
    given: readonly unknown[],
    options?: { timeoutMs?: number },
  ): Promise<InvokeResult> {
    if (typeof f !== 'string' || !Array.isArray(given))
      throw new TypeError('expected a method’s name and an array of its arguments');
    const args: readonly unknown[] = given.slice();
    const call = async (ms: number): Promise<InvokeResult> => {
      const result = await calls.call({ method: 'invoke', f, args: JSON.stringify(args) }, ms);
      return result.outcome === 'ok' ? { outcome: 'ok', result: JSON.parse(result.value) } : result;
    };
    const callOf = KEY_CALLS.get(f);
    if (callOf?.length !== args.length) return ask(options, whyNoJson(f, args), call);
    const problem = args
      .map((arg, at) => (at === 0 ? checkKey(arg, limits.keyBytes) : checkValue(arg, limits.valueBytes)))
      .find((one) => one !== null);
    return ask<InvokeResult>(options, problem ?? null, async (ms) => {
      let result: InvokeResult = SILENT;
      await record(callOf(...(args as KeyArguments)), async () => toKeyResult(f, (result = await call(ms))));
      return result;
    });
  }

  return {
    invoke,
    ...keyCalls(invoke),
    status: (options) => ask(options, null, (ms) => withNode(ms, (node) => node.customStatus(ms))),
    stallDisk(ms) {
      const isValid = typeof ms === 'number' && ms >= 0 && ms <= MAX_STALL_MS;
      const problem = isValid ? null : `ms: expected a number from 0 to ${MAX_STALL_MS}`;
      return ask(undefined, problem, (timeoutMs) => withNode(timeoutMs, (node) => node.stallDisk(ms)));
    },
  };
}

function whyNoJson(f: string, args: readonly unknown[]): string | null {
  try {
    toJson(args, 'an argument of', f);
    return null;
  } catch (error) {
    return messageOf(error);
  }
}

function writeOf(...instructions: LabInstruction[]): Call {
  return { f: 'write', algorithm: 'custom', instructions, session: null };
}
