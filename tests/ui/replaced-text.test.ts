import { html, nothing, render } from 'lit';
import { guard } from 'lit/directives/guard.js';
import { expect, test } from 'vitest';
import '../../src/lab/shell/app.ts';

type Replace = (node: Text) => void;

function wrapped(text: string): HTMLElement {
  return Object.assign(document.createElement('span'), { textContent: text });
}

const REPLACEMENTS: [string, Replace][] = [
  ['an element', (node) => node.replaceWith(wrapped(node.data))],
  ['two text nodes', (node) => node.replaceWith(node.data.slice(0, 1), node.data.slice(1))],
];

function replaceTexts(root: Element, replace: Replace): void {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  const nodes: Text[] = [];
  while (walker.nextNode() !== null) nodes.push(walker.currentNode as Text);
  nodes.forEach(replace);
}

test.each(REPLACEMENTS)('text still updates after each text node was replaced by %s', (_, replace) => {
  const root = document.createElement('div');
  const show = (value: unknown): string => {
    render(html`<p>${value} leads, says ${value}</p>`, root);
    replaceTexts(root, replace);
    return root.textContent;
  };
  expect(show('Ada')).toBe('Ada leads, says Ada');
  expect(show('Bob')).toBe('Bob leads, says Bob');
  expect(show(html`<b>${'Cleo'}</b>`)).toBe('Cleo leads, says Cleo');
  expect(show(nothing)).toBe(' leads, says ');
  expect(show(['A', 12])).toBe('A12 leads, says A12');
  expect(show(['B', 34])).toBe('B34 leads, says B34');
  for (let round = 0; round < 2; round += 1)
    expect(show(guard([1], () => 'Eve'))).toBe('Eve leads, says Eve');
});

test('text whose DOM node was removed reappears when its value changes', () => {
  const root = document.createElement('div');
  const show = (value: string): unknown => render(html`<p>${value}</p>`, root);
  show('Ada');
  replaceTexts(root, (node) => node.remove());
  show('Bob');
  expect(root.textContent).toBe('Bob');
});

test('a translated text stays until its value changes', () => {
  const root = document.createElement('div');
  const show = (value: string): unknown => render(html`<p>${value}</p>`, root);
  show('leader');
  replaceTexts(root, (node) => node.replaceWith(wrapped('Anführer')));
  show('leader');
  expect(root.textContent).toBe('Anführer');
});
