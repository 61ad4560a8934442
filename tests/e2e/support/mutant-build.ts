import { join } from 'node:path';
import { build, normalizePath, type Plugin } from 'vite';
import type { NodeAlgorithm } from '../../../src/sim/common/schedule.ts';
import { ROOT } from './fixtures.ts';

const RULES = join(ROOT, 'src/instruments/rules.ts');

function replaceRules(): Plugin {
  return {
    name: 'mutant-rules',
    enforce: 'pre',
    async resolveId(source, importer) {
      const resolved = await this.resolve(source, importer, { skipSelf: true });
      return resolved?.id === RULES ? join(import.meta.dirname, 'mutant-rules.ts') : null;
    },
  };
}

/** Builds the page as if `file` had been edited. `edits` maps each original text to its replacement. */
export async function buildEdited(
  file: string,
  edits: Readonly<Record<string, string>>,
  outDir: string,
): Promise<void> {
  const pending = new Set(Object.keys(edits));
  const edit: Plugin = {
    name: 'edit-source',
    enforce: 'pre',
    transform(source, id) {
      if (id !== normalizePath(join(ROOT, file))) return null;
      let edited = source;
      for (const [original, replacement] of Object.entries(edits)) {
        if (edited.includes(original)) pending.delete(original);
        edited = edited.replace(original, replacement);
      }
      return edited;
    },
  };
  await buildWith(() => edit, outDir);
  if (pending.size > 0) throw new Error(`${file} does not contain: ${[...pending].join(', ')}`);
}

/** Builds the page with mutants of the simulator in its nodes, at most one for each algorithm. No shipped page has them. */
export async function buildMutants(
  mutants: Readonly<Partial<Record<NodeAlgorithm, string>>>,
  outDir: string,
): Promise<void> {
  await buildWith(replaceRules, outDir, { MUTANTS: JSON.stringify(mutants) });
}

async function buildWith(
  workerPlugin: () => Plugin,
  outDir: string,
  define: Record<string, string> = {},
): Promise<void> {
  await build({
    root: ROOT,
    logLevel: 'warn',
    define,
    worker: { format: 'es', plugins: () => [workerPlugin()] },
    // It is read by no person and no size is measured.
    build: { outDir, emptyOutDir: true, minify: false, sourcemap: false },
  });
}
