import { spawnSync } from 'node:child_process';
import type { SourceMapping } from 'node:module';
import { join } from 'node:path';
import type { RuleName } from './adapter.ts';
import type { Program } from './file.ts';

export type CallResult = { readonly printed: string } & (
  | { readonly kind: 'returned'; readonly value: unknown; readonly text: string }
  | { readonly kind: 'threw'; readonly text: string; readonly stack: string }
  | { readonly kind: 'endless' }
);

const NODE_ARGUMENTS = ['--max-old-space-size=64', join(import.meta.dirname, 'calls-process.mjs')];
const TIME_LIMIT_MS = 60_000;
export const ENDLESS: CallResult = { kind: 'endless', printed: '' };

/**
 * Calls a rule in a child process, because an endless loop can exhaust the memory. The results end at the first call
 * that does not return. Returns null if the file does not export the rule, and throws if the file cannot be loaded.
 */
export function callRule(program: Program, name: RuleName, calls: readonly unknown[][]): CallResult[] | null {
  const { stdout, stderr, error, pid } = spawnSync(process.execPath, NODE_ARGUMENTS, {
    input: JSON.stringify({ code: program.code, name, calls }),
    // Preloaded modules and extra certificates would slow down each start.
    env: { ...process.env, NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined },
    encoding: 'utf8',
    timeout: TIME_LIMIT_MS,
    maxBuffer: Infinity,
  });
  if (error !== undefined && !pid) throw error;
  const lines = stdout.split('\n').slice(0, -1);
  const [loading, ...results] = lines.map((line) => JSON.parse(line) as CallResult);
  if (loading === undefined && !stderr.includes('out of memory'))
    throw new Error(`Cannot run your file: ${error?.message ?? stderr}`);
  if (loading?.kind !== 'returned')
    throw new Error(`The code outside your functions ${describeResult(program, loading ?? ENDLESS)}`);
  return loading.value === 'function' ? results : null;
}

/** Completes a sentence whose subject is the call. */
export function describeResult({ map }: Program, result: CallResult): string {
  if (result.kind === 'returned') return `returned ${result.text}.`;
  if (result.kind === 'endless') return 'ran out of time or memory. Look for an endless loop.';
  const [, line, column] = /solution\.js:(\d+):(\d+)/.exec(result.stack) ?? [];
  const { originalSource, originalLine = 0 }: Partial<SourceMapping> =
    line === undefined ? {} : map.findEntry(Number(line) - 1, Number(column) - 1);
  if (originalSource === undefined) return `threw ${result.text}`;
  return `threw ${result.text}\n  at ${decodeURIComponent(originalSource)}:${originalLine + 1}`;
}
