import { createHash } from 'node:crypto';
import ts from 'typescript';

/** Finds the small edits of a source file, each of which may be a bug. */

export type EditKind = 'condition' | 'operator' | 'statement' | 'argument' | 'swap' | 'option' | 'constant';

interface Change {
  readonly kind: EditKind;
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The statement or expression that must run for an edit to have an effect. `start` and `end` are offsets in the source. */
export interface Site {
  /** `statement`: one in a list. `body`: the only statement of a branch or a loop. */
  readonly form: 'statement' | 'body' | 'expression';
  readonly start: number;
  readonly end: number;
}

export interface Edit {
  /** Depends on the text of the line and not on its number, so it survives changes elsewhere in the file. */
  readonly id: string;
  readonly kind: EditKind;
  readonly file: string;
  /** The first line is 1. */
  readonly line: number;
  /** The whole lines that change. */
  readonly before: string;
  readonly after: string;
  readonly site: Site;
}

/** An edit of more lines is too obvious to be a useful mutant. */
const MAX_LINES = 6;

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
  const changes: (Change & { readonly site: Site })[] = [];
  const visit = (node: ts.Node, isInside: boolean): void => {
    if (isExempt(node)) return;
    const isChosen = isInside || within?.test(declaredName(node)) === true;
    const found = isChosen
      ? [conditions, operators, omissions, swaps, constants].flatMap((find) => find(node))
      : [];
    changes.push(...found.map((change) => ({ ...change, site: siteOf(node) })));
    node.forEachChild((child) => visit(child, isChosen));
  };
  visit(tree, within === undefined);

  const lines = source.split('\n');
  const edits = new Map<string, Edit>();
  for (const { kind, start, end, text, site } of changes) {
    const lineCount = source.slice(start, end).split('\n').length;
    if (lineCount > MAX_LINES) continue;
    const { line, character } = tree.getLineAndCharacterOfPosition(start);
    const before = lines.slice(line, line + lineCount).join('\n');
    const after = before.slice(0, character) + text + before.slice(character + end - start);
    const copies = lines.slice(0, line).filter((other) => other.trim() === lines[line]?.trim()).length;
    const id = digest(file, before.trim(), after.trim(), copies).slice(0, 8);
    if (after !== before) edits.set(id, { id, kind, file, line: line + 1, before, after, site });
  }
  return [...edits.values()];
}

export function applyEdit(source: string, { line, before, after }: Edit): string {
  return source
    .split('\n')
    .toSpliced(line - 1, before.split('\n').length, after)
    .join('\n');
}

/** All edits in the random order of this seed. Each prefix is a uniform sample. */
export function shuffled(edits: readonly Edit[], seed: number): Edit[] {
  const ranked = edits.map((edit) => ({ edit, rank: digest(seed, edit.id) }));
  return ranked.sort((a, b) => (a.rank < b.rank ? -1 : 1)).map(({ edit }) => edit);
}

export function diffOf({ id, kind, file, line, before, after }: Edit): string {
  const range = (text: string): string =>
    text.includes('\n') ? `${line},${text.split('\n').length}` : `${line}`;
  const head = `--- a/${file}\n+++ b/${file}\n@@ -${range(before)} +${range(after)} @@ ${id} ${kind}`;
  return [head, before.replaceAll(/^/gm, '-'), after.replaceAll(/^/gm, '+')].join('\n');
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

function siteOf(node: ts.Node): Site {
  const { parent } = node;
  const site = (form: Site['form']): Site => ({ form, start: node.getStart(), end: node.end });
  if ('statements' in parent && ts.isStatement(node)) return site('statement');
  if (ts.isStatement(node)) return site('body');
  const runsApart =
    (ts.isArrowFunction(parent) && parent.body === node) ||
    (ts.isConditionalExpression(parent) && parent.condition !== node) ||
    ((ts.isPropertyDeclaration(parent) || ts.isParameter(parent)) && parent.initializer === node);
  return runsApart ? site('expression') : siteOf(parent);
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
    ts.isExpressionStatement(node) ||
    ts.isBreakOrContinueStatement(node) ||
    ts.isThrowStatement(node) ||
    (ts.isReturnStatement(node) && node.expression === undefined);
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

/** Swaps two neighbouring arguments. The compiler rejects the edit unless their types agree. */
function swaps(node: ts.Node): Change[] {
  if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return [];
  if (/^Math\.(min|max)$/.test(node.expression.getText())) return [];
  const { text: source } = node.getSourceFile();
  return [...(node.arguments ?? [])].flatMap((first, at): Change[] => {
    const second = node.arguments?.[at + 1];
    if (second === undefined) return [];
    const text = second.getText() + source.slice(first.end, second.getStart()) + first.getText();
    return [{ kind: 'swap', start: first.getStart(), end: second.end, text }];
  });
}

function constants(node: ts.Node): Change[] {
  if (node.kind === ts.SyntaxKind.TrueKeyword) return [replace('constant', node, 'false')];
  if (node.kind === ts.SyntaxKind.FalseKeyword) return [replace('constant', node, 'true')];
  if (!ts.isNumericLiteral(node)) return [];
  const value = Number(node.text);
  return [replace('constant', node, String(value === 0 || value === 1 ? 1 - value : 10 * value))];
}
