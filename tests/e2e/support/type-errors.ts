import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runNode } from './command.ts';
import { ROOT } from './fixtures.ts';

const OPTIONS = { noEmit: true, skipLibCheck: true, module: 'preserve', target: 'es2023', jsx: 'react-jsx' };

export const STRICT = { ...OPTIONS, strict: true, types: [] };
/** Plain JavaScript has no annotations, but must call the library correctly. */
export const PLAIN = {
  ...OPTIONS,
  strict: false,
  allowJs: true,
  checkJs: true,
  types: ['node'],
  typeRoots: [join(ROOT, 'node_modules/@types')],
};

/** Returns what TypeScript reports about these files of a project. */
export async function typeErrorsOf(
  project: string,
  files: string[],
  compilerOptions: object,
): Promise<string> {
  await writeFile(join(project, 'check.json'), JSON.stringify({ compilerOptions, files }));
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc');
  const { status, out, err } = await runNode([tsc, '-p', 'check.json'], process.env, '', project);
  return status === 0 ? out + err : `${out}${err}Exit status ${status}.`;
}
