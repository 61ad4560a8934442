import { html, render } from 'lit';
import { expect, test } from 'vitest';
import { repeat } from '../../src/lab/common/look/repeat.ts';

function show(root: HTMLElement, items: readonly number[]): void {
  render(html`${repeat(items, String, (item) => html`<i>${item}</i>`)}<b>end</b>`, root);
}

test('a scrolling list keeps a constant number of DOM nodes', () => {
  const root = document.createElement('div');
  const counts = Array.from({ length: 50 }, (_, first) => {
    show(root, [first, first + 1, first + 2]);
    return root.childNodes.length;
  });
  expect(new Set(counts.slice(1)).size).toBe(1);
  expect(root.textContent).toBe('495051end');
});

test('items keep their elements while others are added, moved and removed', () => {
  const root = document.createElement('div');
  const elementOf = (item: number): Element | undefined =>
    [...root.children].find(({ textContent }) => textContent === String(item));
  show(root, [1, 2, 3]);
  const kept = elementOf(2);
  for (const items of [[3, 2], [4, 2, 5], [2], [2, 1, 3], [5, 3, 1, 2]]) {
    show(root, items);
    expect(root.textContent).toBe(`${items.join('')}end`);
    expect(elementOf(2)).toBe(kept);
  }
});
