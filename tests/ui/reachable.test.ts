import { afterEach, expect, test } from 'vitest';
import { expectInSight, unreachableControls } from './reachable.ts';

const host = document.createElement('div');
const root = host.attachShadow({ mode: 'open' });
afterEach(() => host.remove());

function show(markup: string): void {
  root.innerHTML = markup;
  document.body.append(host);
}

const COVER = '<p style="position: fixed; inset: 0; margin: 0">Cover</p>';
const BELOW = '<div style="height: 200vh"></div><button>Go</button>';

test.each([
  ['covered', `<button>Go</button>${COVER}`, /^button "Go" is covered by p "Cover"/],
  ['cut off', '<div style="height: 12px; overflow: hidden"><button>Go</button></div>', /clipped/],
  [
    'clipped by a container that the user cannot scroll',
    `<div style="height: 50px; overflow: hidden">${BELOW}</div>`,
    /Go/,
  ],
  ['partly outside the viewport', '<button style="margin-left: calc(100vw - 20px)">Go</button>', /a side/],
])('a control that is %s is unreachable', (_, markup, reason) => {
  show(markup);
  expect(unreachableControls()).toEqual([expect.stringMatching(reason)]);
});

test('a control that needs scrolling is reachable, but not in the viewport', () => {
  show(`<div style="height: 50px; overflow: auto">${BELOW}</div>${BELOW}`);
  expect(unreachableControls()).toEqual([]);
  for (const button of root.querySelectorAll('button')) expect(() => expectInSight(button)).toThrow();
});

test('only the controls inside an open modal dialog are checked', () => {
  show(`<button>Behind</button><dialog><button>Go</button>${COVER}</dialog>`);
  root.querySelector('dialog')?.showModal();
  expect(unreachableControls()).toEqual([expect.stringMatching(/^button "Go"/)]);
});
