import { join } from 'node:path';
import { build, type Plugin } from 'vite';
import type { SimAlgorithm } from '../../../src/sim/common/schedule.ts';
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

/** Builds the page with mutants of the simulator in its nodes, at most one for each algorithm. No shipped page has them. */
export async function buildMutants(
  mutants: Readonly<Partial<Record<SimAlgorithm, string>>>,
  outDir: string,
): Promise<void> {
  await build({
    root: ROOT,
    logLevel: 'warn',
    define: { MUTANTS: JSON.stringify(mutants) },
    worker: { format: 'es', plugins: () => [replaceRules()] },
    // It is read by no person and no size is measured.
    build: { outDir, emptyOutDir: true, minify: false, sourcemap: false },
  });
}
