import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { messageOf } from '../../core/common/error-text.ts';
import type { Bundle } from '../../harness/module/bundle.ts';
import { placeOf } from '../../harness/module/places.ts';
import type { Assignment, News } from '../../sim/module/service.ts';
import { HOME } from './home/checkout.ts';

const HEAP_MB = 512;
const NODE_FLAGS = [
  `--max-old-space-size=${HEAP_MB}`,
  // A young generation that starts large needs fewer garbage collections.
  '--min-semi-space-size=32',
  '--max-semi-space-size=32',
  // Prints the stack on SIGINT, even in an endless loop.
  '--trace-sigint',
];
const MAX_SHOWN_LENGTH = 1000;

/** The processes that run the seeds of a user's module. */
export class SimProcesses {
  readonly #children = new Map<Assignment, { readonly child: ChildProcess; errors: string }>();

  constructor() {
    // Node would warn of one listener for each of more than ten processes.
    process.on('exit', () => {
      for (const { child } of this.#children.values()) child.kill('SIGKILL');
    });
  }

  /** Returns a function that ends the process. */
  start(assignment: Assignment, onNews: (news: News) => void): () => void {
    const child = fork(HOME.simWorker, {
      execArgv: [...process.execArgv, ...NODE_FLAGS],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    const output = { child, errors: '' };
    this.#children.set(assignment, output);
    child.stderr?.on('data', (chunk: Buffer) => (output.errors += chunk.toString()));
    child.on('message', onNews);
    child.on('error', (error) => onNews({ kind: 'unusable', reason: messageOf(error) }));
    child.on('close', (code, signal) => {
      const reason = /out of memory|invalid size|invalid array length/i.test(output.errors)
        ? `The module has used more than ${HEAP_MB} MB of memory. Something in it grows without end.`
        : `The simulator’s process has ended (${signal ?? `exit code ${code}`}). ${output.errors.slice(0, MAX_SHOWN_LENGTH)}`;
      if (!child.killed) onNews({ kind: 'unusable', reason: reason.trim() });
    });
    child.send(assignment);
    return () => void child.kill('SIGKILL');
  }

  /** Ends a hanging process, and returns the place in the module at which it was. */
  async locateHang(assignment: Assignment): Promise<string | null> {
    const output = this.#children.get(assignment);
    if (output === undefined) return null;
    output.child.kill('SIGINT');
    await once(output.child, 'close');
    // Importing a bundle does not evaluate the user's module.
    const bundle = (await import(assignment.url)) as Bundle;
    return placeOf(Object.assign(new Error('hang'), { stack: output.errors }), bundle, assignment.url);
  }
}
