import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/setup/setup.mjs';

const NAMED_AS_TEST = /\.(test|spec|e2e)\.[cm]?[jt]sx?$/;
const DECLARES_TEST = /^(test|it|describe)(\.(each|for|runIf|skipIf|describe))?[(<]/m;

/** The files below `tests` whose name or text shows that they have tests. */
export function testFiles(): string[] {
  const paths = readdirSync(join(ROOT, 'tests'), { recursive: true, encoding: 'utf8' });
  return paths
    .map((path) => `tests/${path.replaceAll('\\', '/')}`)
    .filter((path) => /\.[cm]?[jt]sx?$/.test(path) && !path.startsWith('tests/fixtures/'))
    .filter((path) => NAMED_AS_TEST.test(path) || DECLARES_TEST.test(readFileSync(join(ROOT, path), 'utf8')))
    .sort();
}
