import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Check } from './areas.ts';
import { applyEdit, type Edit } from './edits.ts';
import { runLimited, type Run } from './limited-process.ts';

export interface Verdict {
  readonly outcome: 'killed' | 'survived' | 'undecided';
  readonly reason: string;
  readonly cpuMs: number;
}

/** An edit may use this many times the CPU time of the baseline. */
const CPU_FACTOR = 3;
const IDLE_MS = 15_000;
/** A failure that a busy machine can cause. It counts only if it happens twice. */
const DEADLINE = /waitFor|waitUntil|expect\.poll|timed out in/i;

/** Vitest loads the bundle as it is, and has no deadlines of its own. */
const VITEST = `import { startVitest } from 'vitest/node';
  const vitest = await startVitest('test', [], {
    config: false, root: process.argv[2], include: ['bundle.test.mjs'], watch: false, cache: false, pool: 'threads',
    bail: 1, testTimeout: 0, hookTimeout: 0, reporters: ['dot'], server: { deps: { external: [/bundle\\.mjs/] } },
  });
  await vitest.close();
  process.exit();`;

/**
 * Runs checks on edited code. Each check is bundled into a temporary folder, so the working tree never changes. Each
 * source is read once, so later changes of the working tree have no effect.
 */
export class Trials {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), 'tabraft-mutate-')));
  readonly #sources = new Map<string, string>();
  readonly #baselineMs = new Map<Check, number>();

  constructor(private readonly root: string) {
    symlinkSync(join(root, 'node_modules'), join(this.#folder, 'node_modules'), 'junction');
    writeFileSync(join(this.#folder, 'vitest.mjs'), VITEST);
    writeFileSync(join(this.#folder, 'bundle.test.mjs'), `import './bundle.mjs';`);
  }

  source(file: string): string {
    const path = resolve(this.root, file);
    const source = this.#sources.get(path) ?? readFileSync(path, 'utf8');
    this.#sources.set(path, source);
    return source;
  }

  /** Returns the CPU time of the check without an edit. Throws if it fails, because it would kill every edit. */
  async baseline(check: Check): Promise<number> {
    const known = this.#baselineMs.get(check);
    if (known !== undefined) return known;
    const { outcome, cpuMs, output } = await this.#run(await this.#bundle(check, null), Infinity);
    if (outcome !== 'passed') throw new Error(`${nameOf(check)}: ${outcome} without an edit.\n${output}`);
    this.#baselineMs.set(check, cpuMs);
    return cpuMs;
  }

  /** Stops at the first check that fails. */
  async judge(edit: Edit, checks: readonly Check[]): Promise<Verdict> {
    let cpuMs = 0;
    for (const check of checks) {
      const limitMs = CPU_FACTOR * (await this.baseline(check));
      const args = await this.#bundle(check, edit).catch(() => null);
      if (args === null) return { outcome: 'undecided', reason: 'the edit does not compile', cpuMs };
      let run = await this.#run(args, limitMs);
      if (run.outcome === 'failed' && DEADLINE.test(run.output)) {
        cpuMs += run.cpuMs;
        run = await this.#run(args, limitMs);
      }
      cpuMs += run.cpuMs;
      if (run.outcome === 'passed') continue;
      const reason = /FAIL .*? > (.*)/.exec(run.output)?.[1] ?? `${nameOf(check)}: ${run.outcome}`;
      return { outcome: run.outcome === 'undecided' ? 'undecided' : 'killed', reason, cpuMs };
    }
    return { outcome: 'survived', reason: '', cpuMs };
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #run(args: readonly string[], cpuMs: number): Promise<Run> {
    return runLimited(args, this.root, { cpuMs, idleMs: IDLE_MS });
  }

  /** Returns the arguments with which Node runs the check. */
  async #bundle(check: Check, edit: Edit | null): Promise<string[]> {
    const outfile = join(this.#folder, 'bundle.mjs');
    const contentsOf = (path: string): string => {
      const isEdited = edit !== null && path === resolve(this.root, edit.file);
      const source = isEdited ? applyEdit(this.source(path), edit) : this.source(path);
      // Tests find their fixtures relative to their own files.
      return source.replaceAll(/import\.meta\.(url|dirname)/g, (_, what) =>
        JSON.stringify(what === 'url' ? pathToFileURL(path).href : resolve(path, '..')),
      );
    };
    await build({
      stdin: { contents: entryOf(check), resolveDir: this.root },
      outfile,
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: `node${process.versions.node}`,
      packages: 'external',
      logLevel: 'silent',
      plugins: [
        {
          name: 'edit',
          setup: (bundler) =>
            bundler.onLoad({ filter: /\.(ts|mjs)$/ }, ({ path }) => ({
              contents: contentsOf(path),
              loader: 'ts',
            })),
        },
      ],
    });
    return 'tests' in check
      ? [join(this.#folder, 'vitest.mjs'), this.#folder]
      : [outfile, ...check.command.slice(1)];
  }
}

export function nameOf(check: Check): string {
  return 'tests' in check ? `${check.tests.length} test files` : check.command.join(' ');
}

function entryOf(check: Check): string {
  if ('command' in check) return `import './${check.command[0]}';`;
  const suites = check.tests.map((file) => `describe('${file}', () => import('./${file}'));`);
  return [`import { describe } from 'vitest';`, ...suites].join('\n');
}
