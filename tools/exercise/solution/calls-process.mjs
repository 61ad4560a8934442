// Calls one rule with each list of arguments, and prints a line of JSON for each call (see calls.ts).

import { Console } from 'node:console';
import process from 'node:process';
import { Writable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { inspect } from 'node:util';
import { createContext, runInContext } from 'node:vm';

const TIME_LIMIT_MS = 2000;
const MAX_TEXT_LENGTH = 1000;

const { code, name, calls } = await json(process.stdin);
let printed = '';
const output = new Writable();
// The default method defers work to the event loop, which an endless loop never reaches.
output.write = (text) => (printed = (printed + text).slice(0, MAX_TEXT_LENGTH));
const context = createContext({ console: new Console(output), structuredClone: globalThis.structuredClone });

/** Reports the result of a script. Returns false if the script did not finish normally. */
async function run(script, filename) {
  printed = '';
  let result;
  try {
    const value = runInContext(script, context, { filename, timeout: TIME_LIMIT_MS, displayErrors: false });
    const text = inspect(value, { breakLength: Infinity }).slice(0, MAX_TEXT_LENGTH);
    result = { kind: 'returned', value: JSON.parse(JSON.stringify(value) ?? 'null'), text };
  } catch (error) {
    const isTimeout = error?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    result = isTimeout
      ? { kind: 'endless' }
      : { kind: 'threw', text: String(error), stack: error?.stack ?? '' };
  }
  // Wait for the write, because the next call may exhaust the memory. A synchronous write would fail on a full pipe.
  await new Promise((resolve) =>
    process.stdout.write(`${JSON.stringify({ ...result, printed })}\n`, resolve),
  );
  return result.kind === 'returned';
}

if (await run(`${code}\ntypeof solution?.${name}`, 'solution.js'))
  for (const args of calls) if (!(await run(`solution.${name}(...${JSON.stringify(args)})`, 'call'))) break;
