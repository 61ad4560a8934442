import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { SourceMap, type SourceMapPayload } from 'node:module';
import { dirname, join } from 'node:path';
import { compileFunction } from 'node:vm';
import { build, formatMessages, type BuildFailure } from 'esbuild';
import type { Solution } from './adapter.ts';
import { SAVED_SOURCES } from './source.ts';

/** A student's file, bundled with its imports. */
export interface Program {
  /** A script that defines the variable `solution`. */
  readonly code: string;
  readonly map: SourceMap;
}

/** Creates the file with blank rules. Returns false, and changes nothing, if it exists. */
export function createFile(file: string): boolean {
  mkdirSync(dirname(file), { recursive: true });
  try {
    writeFileSync(file, readFileSync(join(import.meta.dirname, '../template.txt')), { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** Removes the types without checking them. Throws with the source line if the file has a syntax error. */
export async function compile(file: string): Promise<Program> {
  try {
    const { outputFiles } = await build({
      entryPoints: [file],
      outfile: 'solution.js',
      write: false,
      bundle: true,
      plugins: [SAVED_SOURCES],
      globalName: 'solution',
      sourcemap: 'external',
      target: 'es2022',
      // The verdict must not depend on a tsconfig.json near the file.
      tsconfigRaw: { compilerOptions: { alwaysStrict: true } },
      logLevel: 'silent',
    });
    const textOf = (ending: string): string =>
      outputFiles.find(({ path }) => path.endsWith(ending))?.text ?? '';
    return { code: textOf('.js'), map: new SourceMap(JSON.parse(textOf('.map')) as SourceMapPayload) };
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>;
    if (errors === undefined) throw error;
    const messages = await formatMessages(errors, { kind: 'error' });
    throw new Error(
      `Your file does not compile:\n\n${messages.join('')}It must be TypeScript, saved as plain text in UTF-8.`,
      { cause: error },
    );
  }
}

/** Runs the program in this process. Its console is silent, because a search calls each rule thousands of times. */
export function load(code: string): Solution {
  const run = compileFunction(`${code}\nreturn solution;`, ['console']) as (console: object) => Solution;
  return run(new Proxy({}, { get: () => () => undefined }));
}
