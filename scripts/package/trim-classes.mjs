// A plugin that does two things to the library's classes which no bundler does, because it sees neither types nor callers.

import { normalize } from 'node:path';
import { RolldownMagicString } from 'rolldown';

/** The language or the browser calls these methods, so no code has to name them. */
const IMPLICIT = /^(?:constructor|then|next|return|throw|toJSON|toString|valueOf|handleEvent)$/;

/**
 * - Turns `private` fields into `#` fields, whose names a minifier shortens. The compiler has shown that only their class
 *   uses them.
 * - Drops each method and accessor whose name the file never mentions, such as those for the lab. This needs all callers,
 *   so it applies only to the modules in the folder `closed`. No instance of their classes may leave the built file.
 */
export function trimClasses(closed) {
  /** What the sources say of each class, by its name. Several classes may share a name. */
  const declared = new Map();
  return {
    name: 'trim-classes',
    transform: {
      filter: { id: /\.ts$/, code: /\bclass\b/ },
      handler(code, id) {
        for (const node of nodesOf(this.parse(code, { lang: 'ts' })).filter(isClass)) {
          const facts = {
            privates: privateFieldsOf(node),
            isClosed: closed !== undefined && normalize(id).startsWith(closed),
          };
          if (node.id) declared.set(node.id.name, [...(declared.get(node.id.name) ?? []), facts]);
        }
      },
    },
    renderChunk(code) {
      const nodes = nodesOf(this.parse(code));
      const mentioned = new Set(nodes.flatMap(namesMentionedBy));
      const indexed = new Set(nodes.map((node) => (node.computed ? node.property?.value : undefined)));
      const edited = new RolldownMagicString(code);
      for (const { id, init } of nodes.filter(
        (node) => node.type === 'VariableDeclarator' && isClass(node.init),
      )) {
        // The bundler appends `$1` to a name that is taken.
        const facts = declared.get(id.name.replace(/\$\d+$/, ''));
        if (facts === undefined) continue;
        const isClosed = facts.every((each) => each.isClosed);
        const dropped = init.body.body.filter((member) => isClosed && isUnused(member, mentioned));
        const kept = init.body.body.filter((member) => !dropped.includes(member));
        // TypeScript lets `object['name']` reach a private field.
        const privates = facts[0].privates.filter(
          (name) => !indexed.has(name) && facts.every((each) => each.privates.includes(name)),
        );
        for (const { start, end } of dropped) edited.remove(start, end);
        hideFields(edited, kept, privates.sort());
      }
      return { code: edited.toString(), map: edited.generateMap({ hires: 'boundary' }).toString() };
    },
  };
}

function hideFields(edited, members, names) {
  // A `#` field fails behind a proxy. That changes nothing for a class which already has one.
  if (!members.some(({ key }) => key?.type === 'PrivateIdentifier')) return;
  const nodes = members.flatMap((member) => nodesOf(member));
  const ownNodes = new Set(members.flatMap(({ value }) => nodesOf(value?.body ?? value, keepsThis)));
  const isOwnField = (node) => node.object?.type === 'ThisExpression' && ownNodes.has(node);
  for (const name of names) {
    const uses = nodes.filter((node) => namesMentionedBy(node).includes(name));
    // Any other use may be one of this field too, as in `other.name` or `const { name } = this`.
    if (uses.length === 0 || !uses.every(isOwnField)) continue;
    const declaration = members.find(({ key }) => key?.type === 'Identifier' && key.name === name);
    if (declaration === undefined) edited.prependLeft(members[0].start, `#${name};\n\t`);
    else edited.appendLeft(declaration.key.start, '#');
    for (const { property } of uses) edited.appendLeft(property.start, '#');
  }
}

function privateFieldsOf({ body }) {
  const parameters = body.body.find(({ kind }) => kind === 'constructor')?.value.params ?? [];
  const fields = body.body.filter((member) => member.type === 'PropertyDefinition' && !member.static);
  return [...parameters, ...fields]
    .filter(({ accessibility }) => accessibility === 'private')
    .map(({ key, parameter }) => (key ?? parameter.left ?? parameter).name);
}

function isUnused({ type, key, computed }, mentioned) {
  if (type !== 'MethodDefinition' || computed || key.type !== 'Identifier') return false;
  return !mentioned.has(key.name) && !IMPLICIT.test(key.name);
}

/** The names of the properties that a node may read or write. A string may be such a name. */
function namesMentionedBy(node) {
  if (node.type === 'MemberExpression' && node.property.type === 'Identifier' && !node.computed)
    return [node.property.name];
  if (node.type === 'ObjectPattern') return node.properties.map(({ key }) => key?.name);
  if (node.type === 'Literal') return [node.value];
  return node.type === 'TemplateElement' ? [node.value.cooked] : [];
}

function isClass(node) {
  return node?.type === 'ClassDeclaration' || node?.type === 'ClassExpression';
}

function keepsThis(node) {
  return !isClass(node) && node.type !== 'FunctionExpression' && node.type !== 'FunctionDeclaration';
}

/** Lists a node of a syntax tree and all below it. It does not enter those that `enters` rejects. */
function nodesOf(node, enters = () => true, found = []) {
  if (typeof node?.type !== 'string' || !enters(node)) return found;
  found.push(node);
  for (const child of Object.values(node).flat()) nodesOf(child, enters, found);
  return found;
}
