/**
 * Imports Web Awesome components individually, because the whole library is ten times as large. Each component
 * registers itself, and theme.css styles it. Avoid components that show a `wa-icon`, because the browser would fetch
 * the icon from another site. use.ts, inspect.ts and invite.ts import the components that only their views need.
 *
 * Selects, checkboxes, radio buttons, dialogs and disclosures stay native, which is smaller and works well on phones.
 */
// Every page that shows components imports this module.

import '@awesome.me/webawesome/dist/components/button/button.js';
import '@awesome.me/webawesome/dist/components/callout/callout.js';
import { nothing, render, type ChildPart } from 'lit';
import { clearPart, getCommittedValue } from 'lit/directive-helpers.js';

/**
 * Keeps components updating after their text nodes have been replaced, for example by page translation. Lit relies on
 * those nodes in two ways: it writes a new string into the node after its marker, and it may use a static text node to
 * mark where a binding ends. Neither has a public hook, so this module wraps Lit's method for setting a value.
 */

type SetValue = (this: ChildPart, value: unknown, ...rest: unknown[]) => void;

const prototype = Object.getPrototypeOf(render(nothing, new DocumentFragment())) as Record<string, SetValue>;
/** Lit's production build minifies these property names, but keeps the minified names stable across releases. */
const [SET_VALUE, END_NODE] = '_$AI' in prototype ? ['_$AI', '_$AB'] : ['_$setValue', '_$endNode'];
const setValue = prototype[SET_VALUE];

prototype[SET_VALUE] = function (value, ...rest) {
  const { startNode, endNode } = this;
  // Mark the end with a comment node, which translation leaves in place. This happens on the first render, before
  // translation can replace the text node.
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
