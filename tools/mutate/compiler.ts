import { join, resolve } from 'node:path';
import ts from 'typescript';
import { applyEdit, type Edit } from './edits.ts';
import type { Sources } from './sources.ts';

/**
 * Returns a function that tells whether the edited file passes the type check. Unused names and unreachable code are
 * allowed, because a programmer with that bug would not have written them.
 */
export function typeCheckOf(sources: Sources, files: readonly string[]): (edit: Edit) => boolean {
  const { root } = sources;
  const config: unknown = ts.readConfigFile(join(root, 'tsconfig.json'), (path) => sources.text(path)).config;
  const { options, fileNames } = ts.parseJsonConfigFileContent(config, ts.sys, root);
  const declarations = fileNames.filter((name) => name.startsWith(`${root}/src/`) && name.endsWith('.d.ts'));
  let current: Edit | null = null;
  const editOf = (path: string): Edit | null =>
    current !== null && resolve(path) === resolve(root, current.file) ? current : null;
  const service = ts.createLanguageService({
    getCompilationSettings: () => ({
      ...options,
      noUnusedLocals: false,
      noUnusedParameters: false,
      allowUnreachableCode: true,
      allowJs: true,
    }),
    getScriptFileNames: () => [...declarations, ...files.map((file) => resolve(root, file))],
    getScriptVersion: (path) => editOf(path)?.id ?? '',
    getScriptSnapshot: (path) => {
      if (!ts.sys.fileExists(path)) return undefined;
      const edit = editOf(path);
      return ts.ScriptSnapshot.fromString(
        edit === null ? sources.text(path) : applyEdit(sources.text(path), edit),
      );
    },
    getCurrentDirectory: () => root,
    getDefaultLibFileName: (settings) => ts.getDefaultLibFilePath(settings),
    fileExists: (path) => ts.sys.fileExists(path),
    readFile: (path) => ts.sys.readFile(path),
  });
  const errorsIn = (file: string, edit: Edit | null): number => {
    current = edit;
    const path = resolve(root, file);
    return service.getSyntacticDiagnostics(path).length + service.getSemanticDiagnostics(path).length;
  };
  // A file may lack global declarations that only the whole project has.
  const errorsBefore = new Map<string, number>();
  return (edit) => {
    const errors = errorsIn(edit.file, edit);
    if (errors === 0) return true;
    const before = errorsBefore.get(edit.file) ?? errorsIn(edit.file, null);
    errorsBefore.set(edit.file, before);
    return errors <= before;
  };
}
