import { readdirSync, readFileSync } from 'node:fs';
import module from 'node:module';
import { join } from 'node:path';
import { normalizePath } from 'vite';
import { ROOT } from '../../scripts/setup/setup.mjs';

/** Node 20 has no hooks in the same thread, and a watching run must see every import. */
const IS_POSSIBLE = 'registerHooks' in module && process.argv.includes('run');

const LOADER = new URL('../../scripts/testing/load-typescript.mjs', import.meta.url).href;
const ROOT_PATTERN = normalizePath(ROOT).replaceAll(/[^\w/]/g, String.raw`\$&`);
/** The lab needs Vite for its decorators and styles. */
const SOURCES = new RegExp(`^${ROOT_PATTERN}(src/(?!lab/)|signaling/)`);

/** The options of a Vitest project whose sources Node loads itself. `load-typescript.mjs` says why. */
export function nativeSources(execArgv: string[] = []): {
  execArgv: string[];
  server?: { deps: { external: RegExp[] } };
} {
  if (!IS_POSSIBLE) return { execArgv };
  return { execArgv: [...execArgv, '--import', LOADER], server: { deps: { external: [SOURCES] } } };
}

/** The isolated tests in a folder that replace a module, which Vitest can do only if it loads the sources. */
export function mockingTests(folder: string): string[] {
  return readdirSync(join(ROOT, 'tests', folder), { recursive: true, encoding: 'utf8' })
    .map((file) => normalizePath(join('tests', folder, file)))
    .filter(
      (file) => file.includes('.isolated.') && readFileSync(join(ROOT, file), 'utf8').includes('vi.mock('),
    );
}
