import { createHash } from 'node:crypto';
import ts from 'typescript';

/** Finds the one-line edits of a source file, each of which may be a bug. */

export type EditKind = 'condition' | 'operator' | 'statement' | 'argument' | 'option' | 'constant';

interface Change {
  readonly kind: EditKind;
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export interface Edit {
  /** Depends on the text of the line and not on its number, so it survives changes elsewhere in the file. */
  readonly id: string;
  readonly kind: EditKind;
  readonly file: string;
  /** The first line is 1. */
  readonly line: number;
  readonly before: string;
  readonly after: string;
}

const OPERATORS: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '&&': '||',
  '||': '&&',
  '+': '-',
  '-': '+',
  '*': '/',
  '/': '*',
  '+=': '=',
  '-=': '+=',
  '??=': '=',
  '||=': '=',
  '&&=': '=',
};
const OPPOSITE_METHODS = new Map([
  ['min', 'max'],
  ['max', 'min'],
  ['some', 'every'],
  ['every', 'some'],
]);

/** `within`: edits only the functions, methods and variables whose names match. */
export function editsOf(file: string, source: string, within?: RegExp): Edit[] {
  const tree = ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true);
  const changes: Change[] = [];
  const visit = (node: ts.Node, isInside: boolean): void => {
    if (isExempt(node)) return;
    const isChosen = isInside || within?.test(declaredName(node)) === true;
    if (isChosen)
      changes.push(...conditions(node), ...operators(node), ...omissions(node), ...constants(node));
    node.forEachChild((child) => visit(child, isChosen));
  };
  visit(tree, within === undefined);

  const lines = source.split('\n');
  const edits = new Map<string, Edit>();
  for (const { kind, start, end, text } of changes) {
    if (source.slice(start, end).includes('\n')) continue;
    const { line, character } = tree.getLineAndCharacterOfPosition(start);
    const before = lines[line] ?? '';
    const after = before.slice(0, character) + text + before.slice(character + end - start);
    const copies = lines.slice(0, line).filter((other) => other.trim() === before.trim()).length;
    const id = digest(file, before.trim(), after.trim(), copies).slice(0, 8);
    if (after !== before) edits.set(id, { id, kind, file, line: line + 1, before, after });
  }
  return [...edits.values()];
}

export function applyEdit(source: string, { line, after }: Edit): string {
  return source
    .split('\n')
    .with(line - 1, after)
    .join('\n');
}

/** A uniform sample. A larger one with the same seed starts with the same edits. */
export function sampleOf(edits: readonly Edit[], seed: number, count: number): Edit[] {
  const ranked = edits.map((edit) => ({ edit, rank: digest(seed, edit.id) }));
  return ranked
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, count)
    .map(({ edit }) => edit);
}

export function diffOf({ id, kind, file, line, before, after }: Edit): string {
  return `--- a/${file}\n+++ b/${file}\n@@ -${line} +${line} @@ ${id} ${kind}\n-${before}\n+${after}`;
}

function digest(...parts: readonly (string | number)[]): string {
  return createHash('sha256').update(parts.join('\n')).digest('hex');
}

/** Types do not run, and an assertion changes nothing in a correct program. */
function isExempt(node: ts.Node): boolean {
  if (ts.isTypeNode(node) || ts.isInterfaceDeclaration(node) || ts.isImportDeclaration(node)) return true;
  return ts.isExpressionStatement(node) && /^(assert|unreachable|super)\(/.test(node.getText());
}

function declaredName(node: ts.Node): string {
  const isNamed = ts.isFunctionDeclaration(node) || ts.isClassElement(node) || ts.isVariableDeclaration(node);
  return isNamed ? (node.name?.getText() ?? '') : '';
}

function replace(kind: EditKind, node: ts.Node, text: string): Change {
  return { kind, start: node.getStart(), end: node.end, text };
}

function conditions(node: ts.Node): Change[] {
  const test = ts.isIfStatement(node)
    ? node.expression
    : ts.isConditionalExpression(node)
      ? node.condition
      : null;
  if (test !== null) return [replace('condition', test, 'true'), replace('condition', test, 'false')];
  if (ts.isBinaryExpression(node) && ['&&', '||'].includes(node.operatorToken.getText())) {
    const neutral = String(node.operatorToken.getText() === '&&');
    return [replace('condition', node.left, neutral), replace('condition', node.right, neutral)];
  }
  const isNegation = ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken;
  return isNegation ? [replace('condition', node, node.operand.getText())] : [];
}

function operators(node: ts.Node): Change[] {
  if (ts.isAwaitExpression(node) && ts.isExpressionStatement(node.parent))
    return [replace('operator', node, `void ${node.expression.getText()}`)];
  const token = ts.isBinaryExpression(node)
    ? node.operatorToken
    : ts.isPropertyAccessExpression(node)
      ? node.name
      : null;
  if (token === null) return [];
  const other = ts.isBinaryExpression(node)
    ? OPERATORS[token.getText()]
    : OPPOSITE_METHODS.get(token.getText());
  return other === undefined ? [] : [replace('operator', token, other)];
}

function omissions(node: ts.Node): Change[] {
  // The only statement of an `if` is covered by the condition `false`.
  const isAction =
    ts.isExpressionStatement(node) || (ts.isReturnStatement(node) && node.expression === undefined);
  if (isAction)
    return ts.isIfStatement(node.parent) && node.parent.thenStatement === node
      ? []
      : [replace('statement', node, ';')];
  if (ts.isObjectLiteralExpression(node))
    return node.properties.map((each) => replace('option', each, '...{}'));
  if (ts.isBinaryExpression(node) && node.operatorToken.getText() === '??')
    return [replace('option', node.left, 'undefined')];
  if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return [];
  // Options, signals and timeouts come last.
  const last = node.arguments?.slice(1).at(-1);
  return last === undefined ? [] : [replace('argument', last, '')];
}

function constants(node: ts.Node): Change[] {
  if (node.kind === ts.SyntaxKind.TrueKeyword) return [replace('constant', node, 'false')];
  if (node.kind === ts.SyntaxKind.FalseKeyword) return [replace('constant', node, 'true')];
  if (!ts.isNumericLiteral(node)) return [];
  const value = Number(node.text);
  return [replace('constant', node, String(value === 0 || value === 1 ? 1 - value : 10 * value))];
}
