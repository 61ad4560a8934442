import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';

// Importing a command would run it, so these tests read its flags from the source of its `parseArgs` call.

const ROOT = join(import.meta.dirname, '..', '..');
/** Commands share flag names, so each must have its flags on its own page. */
const PAGE_BY_PARSER = {
  'src/cli/commands/check.ts': 'docs/testing/checker.md',
  'src/cli/commands/client.ts': 'docs/testing/consistency-tests.md',
  'src/rooms/keeper/commands/keep-options.ts': 'docs/keepers.md',
  'src/cli/commands/monitor.ts': 'docs/testing/traces.md',
  'src/cli/commands/replay.ts': 'docs/testing/traces.md',
  'src/cli/commands/sim.ts': 'docs/testing/simulator.md',
  'src/cli/common/start-options.mjs': 'docs/signaling.md',
};

const textOf = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** Returns the first node in a tree that passes `isKind` and starts with this text. */
function find<T extends ts.Node>(root: ts.Node, isKind: (node: ts.Node) => node is T, start: string): T {
  const visit = (node: ts.Node): T | undefined =>
    isKind(node) && node.getText().startsWith(start) ? node : ts.forEachChild(node, visit);
  const found = visit(root);
  if (found === undefined) throw new Error(`Cannot find "${start}" in ${root.getSourceFile().fileName}.`);
  return found;
}

function flagsOf(parser: string): string[] {
  const source = ts.createSourceFile(parser, textOf(parser), ts.ScriptTarget.Latest, true);
  const call = find(source, ts.isCallExpression, 'parseArgs(');
  const { initializer } = find(call, ts.isPropertyAssignment, 'options:');
  const options = ts.isIdentifier(initializer)
    ? find(source, ts.isVariableDeclaration, `${initializer.text} =`)
    : initializer;
  const { properties } = find(options, ts.isObjectLiteralExpression, '{');
  return properties.map((option) => `--${(option.name ?? option).getText().replaceAll("'", '')}`);
}

test('every shipped command has a page in the manual', () => {
  const parsers = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' })
    .map((path) => `src/${path.replaceAll('\\', '/')}`)
    .filter((path) => /\.(?:ts|mjs)$/.test(path) && textOf(path).includes('parseArgs('));
  expect(parsers.sort()).toEqual(Object.keys(PAGE_BY_PARSER).sort());
});

test.each(Object.entries(PAGE_BY_PARSER))('every flag of %s is in %s', (parser, page) => {
  const flags = flagsOf(parser);
  expect(flags).toContain('--help');
  const documented = new Set(textOf(page).match(/--[a-z][\w-]*/g));
  // The manual mentions --help once for all commands.
  expect(flags.filter((flag) => flag !== '--help' && !documented.has(flag))).toEqual([]);
});
