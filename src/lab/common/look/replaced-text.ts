/**
 * Keeps all components up to date after something else has replaced their text nodes, as page translation does. Lit
 * writes a new text into the node that follows its marker, and may use a fixed text as the end of a value's place.
 * It has no public hook for either, so this module wraps the method that sets a value.
 */
import { nothing, render, type ChildPart } from 'lit';
import { clearPart, getCommittedValue } from 'lit/directive-helpers.js';

type SetValue = (this: ChildPart, value: unknown, ...rest: unknown[]) => void;

const prototype = Object.getPrototypeOf(render(nothing, new DocumentFragment())) as Record<string, SetValue>;
/** Lit's production build has short names for these, which it keeps across its releases. */
const [SET_VALUE, END_NODE] = '_$AI' in prototype ? ['_$AI', '_$AB'] : ['_$setValue', '_$endNode'];
const setValue = prototype[SET_VALUE];

prototype[SET_VALUE] = function (value, ...rest) {
  const { startNode, endNode } = this;
  // Translation leaves comments in place. The first value is set before anything else sees the nodes.
  if (endNode instanceof Text) {
    const end = new Comment();
    endNode.before(end);
    Object.assign(this, { [END_NODE]: end });
  }
  const shown = getCommittedValue(this);
  if (value !== shown && (typeof shown === 'string' || typeof shown === 'number')) {
    const node = startNode?.nextSibling;
    if (!(node instanceof Text && node.nextSibling === this.endNode)) {
      clearPart(this);
      (startNode as Comment).after(String(shown));
    }
  }
  setValue?.call(this, value, ...rest);
};
