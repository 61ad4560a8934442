import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/setup/setup.mjs';

/** The examples have runners of their own, which kits.full.e2e.ts starts. The other folders are not the project's code. */
const LEFT_OUT =
  /^(examples|dist|lib|logs|test-results|playwright-report|tests\/fixtures)$|(^|\/)(node_modules|\.[^/]*)$/;
const NAMED_AS_TEST = /\.(tests?|spec|e2e)\./;
const DECLARES_TEST = /^(test|it|describe)(\.(each|for|runIf|skipIf|concurrent|describe|serial))*[(<]/m;

function scriptsIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder + entry.name;
    if (LEFT_OUT.test(path)) return [];
    if (entry.isDirectory()) return scriptsIn(`${path}/`);
    return /\.[cm]?[jt]sx?$/.test(path) ? path : [];
  });
}

/** The files of the checkout whose name or text shows that they have tests. `npm run verify` finds any other unused file. */
export function testFiles(): string[] {
  const isTest = (path: string): boolean =>
    NAMED_AS_TEST.test(path) ||
    (path.startsWith('tests/') && DECLARES_TEST.test(readFileSync(join(ROOT, path), 'utf8')));
  return scriptsIn('').filter(isTest).sort();
}
