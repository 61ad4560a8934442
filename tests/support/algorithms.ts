import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterTestName } from '../../src/harness/engine/catalog.ts';

const ROOT = join(import.meta.dirname, '../..');
const textOf = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

export const REGISTER = textOf('examples/algorithms/register.js');
export const CASPAXOS = textOf('tests/fixtures/algorithms/caspaxos.js');

/** Replaces the first occurrence of each text. */
export function edited(module: string, ...edits: (readonly [string, string])[]): string {
  return edits.reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`The module does not contain ${from}`);
    return text.replace(from, () => to);
  }, module);
}

export const TIE_BREAK = 'b.n > a.n || (b.n === a.n && b.by > a.by)';
export const STORE = 'node.storage.set(key, newer(held(key), item))';

/** The classic mistakes in a quorum register, each with the test that is built to catch it. */
export const MISTAKES: Record<string, { readonly text: string; readonly caughtBy: ClusterTestName }> = {
  'reading locally': {
    text: edited(REGISTER, ['async get(key) {', 'async get(key) { return held(key).value;']),
    caughtBy: 'fault-tolerant-linearizability',
  },
  'no write-back': { text: textOf('examples/algorithms/wrong-register.js'), caughtBy: 'partial-write' },
  'no tie-break': { text: edited(REGISTER, [TIE_BREAK, 'b.n > a.n']), caughtBy: 'concurrent-writes' },
  'acknowledging before storing': {
    text: edited(REGISTER, [STORE, `void ${STORE}`]),
    caughtBy: 'durability',
  },
  'keeping data only in memory': {
    text: edited(
      `const memory = new Map();\n${REGISTER}`,
      ['node.storage.get', 'memory.get'],
      ['node.storage.set', 'void memory.set'],
    ),
    caughtBy: 'durability',
  },
};
