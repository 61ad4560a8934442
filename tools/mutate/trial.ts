import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { applyEdit, type Edit } from './edits.ts';
import { runLimited, type Run } from './limited-process.ts';
import { PROBE, withProbes } from './probes.ts';
import type { Sources } from './sources.ts';
import { planOf, processesOf, type Test } from './suites.ts';

export interface Verdict {
  readonly outcome: 'killed' | 'survived' | 'unreached' | 'undecided';
  readonly reason: string;
  readonly cpuMs: number;
}

/** The results of the tests without an edit. */
export interface Baseline {
  readonly tests: readonly Test[];
  /**
   * The ids of the edits whose sites run outside any test, such as constants. If no test runs such a site, the edit may
   * affect any test.
   */
  readonly loaded: readonly string[];
}

/** An edit may use this many times the CPU time of the baseline, and `START_MS` to load the tests. */
const CPU_FACTOR = 3;
const START_MS = 15_000;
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

/** A bundle imports each package at its start, also those of the lab's lazy parts. Node cannot import a style sheet. */
const WITHOUT_STYLES: Plugin = {
  name: 'without-styles',
  setup(bundler) {
    bundler.onResolve({ filter: /\.css(\?|$)/ }, ({ path }) => ({ path, namespace: 'styles' }));
    bundler.onLoad({ filter: /./, namespace: 'styles' }, () => ({ contents: '', loader: 'text' }));
  },
};

/** With random seeds, an edit could be killed in one run and survive the next. */
const SEEDING = `import fc from 'fast-check'; fc.configureGlobal({ seed: 1 });`;
const NAME_OF = `const nameOf = (task) => (task.suite?.name ? nameOf(task.suite) + ' > ' : '') + task.name;`;

/**
 * Runs tests on edited code. The tests of each process are bundled into a temporary folder, so the working tree never
 * changes. They share their modules, so they cannot use `vi.mock`.
 */
export class Trials {
  readonly #folder = realpathSync(mkdtempSync(join(tmpdir(), 'tabraft-mutate-')));

  constructor(private readonly sources: Sources) {
    symlinkSync(join(sources.root, 'node_modules'), join(this.#folder, 'node_modules'), 'junction');
    writeFileSync(join(this.#folder, 'vitest.mjs'), VITEST);
    writeFileSync(join(this.#folder, 'bundle.test.mjs'), `import './bundle.mjs';`);
  }

  /** Runs all tests with a probe at each edit. Throws if one fails, because it would kill every edit. */
  async baseline(files: readonly string[], edits: readonly Edit[]): Promise<Baseline> {
    const report = join(this.#folder, 'baseline.json');
    const probed = new Map(
      edits.map(({ file }) => [
        file,
        withProbes(
          this.sources.text(file),
          edits.filter((edit) => edit.file === file),
        ),
      ]),
    );
    const parts: Baseline[] = [];
    for (const group of processesOf(files.map((file) => ({ file })))) {
      await this.#bundle(recorderOf(report), group, probed);
      const { outcome, output } = await this.#run(Infinity);
      if (outcome !== 'passed')
        throw new Error(`The tests do not pass without an edit (${outcome}).\n${output}`);
      parts.push(JSON.parse(readFileSync(report, 'utf8')) as Baseline);
    }
    return { tests: parts.flatMap(({ tests }) => tests), loaded: parts.flatMap(({ loaded }) => loaded) };
  }

  /** Runs the tests that reach the edit, and stops at the first that fails. */
  async judge(edit: Edit, { tests, loaded }: Baseline, budgetMs: number): Promise<Verdict> {
    const direct = tests.filter(({ reaches }) => reaches.includes(edit.id));
    const reaching = direct.length === 0 && loaded.includes(edit.id) ? tests : direct;
    if (reaching.length === 0) return { outcome: 'unreached', reason: 'no test in Node runs it', cpuMs: 0 };
    const edited = new Map([[edit.file, applyEdit(this.sources.text(edit.file), edit)]]);
    const plan = planOf(edit, reaching, this.sources, budgetMs);
    let cpuMs = 0;
    const attempt = async (chosen: readonly Test[], replaced: ReadonlyMap<string, string>): Promise<Run> => {
      await this.#bundle(filterOf(chosen), chosen, replaced);
      const run = await this.#run(START_MS + CPU_FACTOR * chosen.reduce((sum, test) => sum + test.cpuMs, 0));
      cpuMs += run.cpuMs;
      return run;
    };
    for (const chosen of plan) {
      let run = await attempt(chosen, edited);
      if (run.outcome === 'failed' && DEADLINE.test(run.output)) run = await attempt(chosen, edited);
      if (run.outcome === 'passed') continue;
      const reason = /FAIL .*? > (.*)/.exec(run.output)?.[1] ?? `test run ${run.outcome}`;
      if (run.outcome === 'undecided') return { outcome: 'undecided', reason, cpuMs };
      // A test may fail only because an earlier test of its file was left out, and may hang on a machine that is too busy.
      const named = chosen.filter(({ file }) => reason.startsWith(`${file} >`));
      const control = await attempt(named.length > 0 ? named : chosen, new Map());
      if (control.outcome === 'passed') return { outcome: 'killed', reason, cpuMs };
      return { outcome: 'undecided', reason: `fails without the edit too: ${reason}`, cpuMs };
    }
    const reason = `${plan.flat().length} of the ${reaching.length} tests that reach it have run`;
    return { outcome: 'survived', reason, cpuMs };
  }

  close(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #run(cpuMs: number): Promise<Run> {
    const args = [join(this.#folder, 'vitest.mjs'), this.#folder];
    return runLimited(args, this.sources.root, { cpuMs, idleMs: IDLE_MS });
  }

  /** `prelude` runs before the test files load. `replaced` has other contents for some files. */
  async #bundle(
    prelude: string,
    tests: readonly { readonly file: string }[],
    replaced: ReadonlyMap<string, string>,
  ): Promise<void> {
    const { root } = this.sources;
    const byPath = new Map(Array.from(replaced, ([file, text]) => [resolve(root, file), text]));
    // Tests find their fixtures relative to their own files.
    const contentsOf = (path: string): string =>
      (byPath.get(path) ?? this.sources.text(path)).replaceAll(/import\.meta\.(url|dirname)/g, (_, what) =>
        JSON.stringify(what === 'url' ? pathToFileURL(path).href : resolve(path, '..')),
      );
    const suites = [...new Set(tests.map(({ file }) => file))].map(
      (file) => `describe('${file}', () => import('./${file}'));`,
    );
    await build({
      stdin: {
        contents: [`import { describe } from 'vitest';`, SEEDING, NAME_OF, prelude, ...suites].join('\n'),
        resolveDir: root,
      },
      outfile: join(this.#folder, 'bundle.mjs'),
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: `node${process.versions.node}`,
      packages: 'external',
      logLevel: 'silent',
      plugins: [
        WITHOUT_STYLES,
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
  }
}

/** Code that writes a `Baseline` to the file `report`. */
function recorderOf(report: string): string {
  return `import { afterAll, beforeEach } from 'vitest';
    import { writeFileSync } from 'node:fs';
    const tests = [];
    const loaded = new Set();
    let reached = loaded;
    globalThis.${PROBE} = (id) => reached.add(id);
    beforeEach(({ task }) => {
      const began = process.cpuUsage();
      reached = new Set();
      return () => {
        const { user, system } = process.cpuUsage(began);
        const name = nameOf(task);
        tests.push({ file: name.split(' > ')[0], name, cpuMs: (user + system) / 1000, reaches: [...reached] });
        reached = loaded;
      };
    });
    afterAll(() => writeFileSync(${JSON.stringify(report)}, JSON.stringify({ tests, loaded: [...loaded] })));`;
}

/** Code that skips all other tests. */
function filterOf(tests: readonly Test[]): string {
  return `import { beforeEach } from 'vitest';
    const chosen = new Set(${JSON.stringify(tests.map(({ name }) => name))});
    beforeEach(({ task, skip }) => {
      if (!chosen.has(nameOf(task))) skip();
    });`;
}
