import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';

export const RECIPES = join(import.meta.dirname, '../../examples/recipes');

export const recipeText = (name: string): string => readFileSync(join(RECIPES, name), 'utf8');

/** Returns a file of examples/recipes as a script for `play`, whose scope replaces its imports. */
export function recipeScript(name: string): { code: string } {
  const source = recipeText(name).replace(/^import .*|^export /gm, '');
  return { code: ts.transpile(source, { target: ts.ScriptTarget.ESNext }) };
}
