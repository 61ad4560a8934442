import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build, normalizePath, type Plugin } from 'vite';
import { ROOT } from '../../scripts/setup/setup.mjs';
import { serve } from '../../src/cli/serve/main.ts';
import { readStartOptions } from '../../src/cli/common/start-options.ts';
import type { ExerciseView } from '../../src/lab/model/view.ts';
import type { Print } from './check.ts';
import { grade } from './grade.ts';
import type { RuleName } from './solution/adapter.ts';
import { compile, type Program } from './solution/file.ts';
import { TASKS } from './tasks/stages.ts';
import type { Task } from './tasks/task.ts';

const INJECTION_POINT = normalizePath(join(ROOT, 'src/instruments/rules.ts'));
const ADAPTER = normalizePath(join(import.meta.dirname, 'solution/adapter.ts'));
const PAGE_INJECTION_POINT = normalizePath(join(ROOT, 'src/lab/real/exercise.ts'));
const REPLACEMENT = '\0exercise-rules';

/** Serves a lab whose nodes run the student's rules, including wrong ones. The usual build in dist/ stays as it is. */
export async function serveTabs(
  file: string,
  port: number,
  tabsCommand: string,
  print: Print,
): Promise<void> {
  const program = await compile(file);
  const { names, wrong } = writtenRules(program, print);
  const outDir = mkdtempSync(join(tmpdir(), 'tabraft-exercise-'));
  process.once('exit', () => rmSync(outDir, { recursive: true, force: true }));
  await build({
    root: ROOT,
    logLevel: 'warn',
    plugins: [tellPage(names, wrong)],
    worker: { plugins: () => [injectRules(program, names)] },
    build: { outDir, sourcemap: false },
  });
  print('After you edit your rules, restart this command and reload every tab.');
  await serve({
    ...readStartOptions([], {}),
    port,
    config: join(ROOT, 'config.json'),
    commandLine: (option) => `${tabsCommand} ${option}`,
    distDir: outDir,
    certificatesDir: join(ROOT, '.certificates'),
  });
}

function writtenRules(program: Program, print: Print): { names: RuleName[]; wrong: Task[] } {
  const names: RuleName[] = [];
  const wrong: Task[] = [];
  for (const task of TASKS) {
    const result = grade(program, task);
    if (result.kind === 'broken')
      throw new Error(`\n${result.report}\n\nFix this error before you run tabs.`);
    if (result.kind !== 'blank') names.push(task.name);
    if ('report' in result) wrong.push(task);
    const source = result.kind === 'blank' ? 'built-in, because yours is blank' : 'yours';
    print(`${task.name.padEnd(25)}${source}${'report' in result ? ', which is WRONG' : ''}`);
  }
  if (names.length === 0) throw new Error('\nWrite at least one rule before you run tabs.');
  return { names, wrong };
}

function tellPage(names: readonly RuleName[], wrong: readonly Task[]): Plugin {
  const view: ExerciseView = {
    written: names.length,
    wrong: wrong.map(({ name }) => name),
    scenarios: [...new Set(wrong.flatMap(({ scenarios }) => scenarios))],
  };
  const source = `export const EXERCISE = ${JSON.stringify(view)};`;
  return {
    name: 'tabraft-exercise-page',
    enforce: 'pre',
    load: (id) => (normalizePath(id) === PAGE_INJECTION_POINT ? source : null),
  };
}

function injectRules({ code }: Program, names: readonly RuleName[]): Plugin {
  const source = `
    import { rulesOf } from ${JSON.stringify(ADAPTER)};
    export * from ${JSON.stringify(INJECTION_POINT)};
    ${code}
    export const raftRules = () => rulesOf(solution, ${JSON.stringify(names)});`;
  return {
    name: 'tabraft-exercise',
    enforce: 'pre',
    resolveId: {
      filter: { id: /rules\.ts$/ },
      async handler(path, importer) {
        if (importer === REPLACEMENT) return null;
        const resolved = await this.resolve(path, importer);
        return normalizePath(resolved?.id ?? '') === INJECTION_POINT ? REPLACEMENT : null;
      },
    },
    load: (id) => (id === REPLACEMENT ? source : null),
  };
}
