import { css } from 'lit';
import { controls } from '../../../lab/common/look/controls.ts';

const styles = css`
  :host {
    display: contents !important;
  }
  /* The spacer is as tall as the open panel, so that the end of the app's page can be scrolled above it. */
  :host(tabraft-devtools-spacer) {
    display: block !important;
    height: var(--height);
  }
  [popover] {
    all: initial;
    display: block;
  }
  @media print {
    :host,
    :host(tabraft-devtools-spacer) {
      display: none !important;
    }
  }
  /* These inherit nothing from the app's page. The tokens are those of the lab's theme. */
  aside,
  .launcher {
    all: initial;
    --ground: light-dark(#f6f7f9, #101318);
    --surface: light-dark(#fff, #181c23);
    --line: light-dark(#e0e4ea, #2b313b);
    --line-strong: light-dark(#868f9d, #6f7989);
    --ink: light-dark(#1b2028, #e9ecf1);
    --ink-soft: light-dark(#576070, #a3acba);
    --good: light-dark(#14713f, #6fd39b);
    --bad: light-dark(#b3261e, #ff9d96);
    --doubt: light-dark(#825400, #ecc069);
    --calm: light-dark(#27599b, #93bff5);
    --focus: light-dark(#1d5fd0, #86b6ff);
    --accent: var(--focus);
    --gap-2: 8px;
    --gap-3: 8px;
    --radius-small: 6px;
    --control: 28px;
    position: fixed;
    display: flex;
    box-sizing: border-box;
    direction: ltr;
    color-scheme: light dark;
    color: var(--ink);
    background: var(--surface);
    box-shadow: 0 0 16px #0003;
    font:
      13px/1.45 -apple-system,
      BlinkMacSystemFont,
      'Segoe UI',
      Roboto,
      'Noto Sans',
      Arial,
      sans-serif;
  }
  @media (pointer: coarse) {
    aside,
    .launcher {
      --control: 36px;
    }
  }
  aside {
    inset: auto 0 0;
    z-index: 2147483647;
    flex-direction: column;
    height: var(--height);
    border-top: 1px solid var(--line-strong);
  }
  .launcher {
    right: 12px;
    bottom: calc(12px + var(--slot) * 44px);
    z-index: 2147483646;
    align-items: center;
    gap: 8px;
    height: 36px;
    padding: 0 14px;
    border: 1px solid var(--line-strong);
    border-radius: 18px;
    cursor: pointer;
  }
  :focus-visible {
    outline: 2px solid var(--focus);
    outline-offset: -2px;
  }
  .button:focus-visible,
  .switch :focus-visible {
    outline-offset: 1px;
  }
  .handle {
    position: absolute;
    inset: -7px 0 auto;
    height: 9px;
    cursor: ns-resize;
    touch-action: none;
  }

  /* Controls */
  button,
  input,
  select,
  h2 {
    font: inherit;
    color: inherit;
  }
  h2 {
    font-weight: 650;
    letter-spacing: normal;
  }
  button {
    border: 0;
    background: none;
    cursor: pointer;
  }
  code,
  pre,
  textarea,
  input[type='text'] {
    font:
      12px/1.5 ui-monospace,
      'SF Mono',
      Menlo,
      Consolas,
      'DejaVu Sans Mono',
      monospace;
    overflow-wrap: anywhere;
    unicode-bidi: isolate;
  }
  .button,
  textarea,
  input:not([type='checkbox']) {
    min-width: 0;
    min-height: var(--control);
    padding: 0 10px;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-small);
    color: var(--ink);
    background: var(--surface);
  }
  ::placeholder {
    color: var(--ink-soft);
  }
  .button {
    flex: none;
  }
  aside button:hover {
    background: color-mix(in srgb, var(--ink) 7%, var(--surface));
  }
  .button.primary {
    color: var(--surface);
    background: var(--ink);
  }
  .button.danger {
    color: var(--bad);
    border-color: currentColor;
  }
  .button[aria-disabled='true'] {
    opacity: 0.45;
    cursor: default;
  }
  .spacer {
    flex: 1;
  }
  .chip,
  .notice {
    background: color-mix(in srgb, currentColor 10%, var(--surface));
  }
  .chip {
    position: relative;
    padding: 0 6px;
    border-radius: 9px;
    font-size: 12px;
    white-space: nowrap;
  }
  .notice {
    display: flex;
    gap: 8px;
    padding: 6px 12px;
    overflow-wrap: anywhere;
  }
  .notice .icon {
    margin-top: 3px;
  }
  /* Hides a notice that normally disappears within milliseconds. */
  .late {
    animation: hide 1s !important;
  }
  @keyframes hide {
    from,
    to {
      visibility: hidden;
    }
  }

  /* Frame */
  header {
    display: flex;
    border-bottom: 1px solid var(--line);
    background: var(--ground);
  }
  [role='tablist'] {
    display: flex;
    flex: 1;
    overflow-x: auto;
  }
  [role='tab'],
  .close {
    height: 36px;
    padding: 0 12px;
    white-space: nowrap;
    color: var(--ink-soft);
  }
  [role='tab'][aria-selected='true'] {
    padding-top: 2px;
    border-bottom: 2px solid var(--focus);
    color: var(--ink);
  }
  .status {
    padding: 0 12px;
  }
  [role='tabpanel'],
  .rows,
  .editor {
    flex: 1;
    min-height: 0;
    overflow: auto;
    overscroll-behavior: contain;
  }

  /* Tables and forms */
  .page {
    padding: 12px;
  }
  .page h2 {
    margin-bottom: 4px;
  }
  .page :is(table, p) + :is(h2, p) {
    margin-top: 16px;
  }
  table {
    width: 100%;
    max-width: 960px;
    table-layout: fixed;
    border-collapse: collapse;
    font: inherit;
    color: inherit;
  }
  th,
  td {
    padding: 4px 16px 4px 0;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: baseline;
    overflow-wrap: anywhere;
  }
  th {
    font-weight: 400;
    color: var(--ink-soft);
  }
  td .mark {
    white-space: normal;
  }
  .calls .button {
    float: right;
  }
  .calls table {
    max-width: none;
  }
  .calls th:nth-child(2) {
    width: 22%;
  }
  .calls th:last-child {
    width: 42%;
  }
  .form {
    display: grid;
    gap: 12px;
    justify-items: start;
    max-width: 680px;
  }
  .page.form > :is(h2, p) {
    margin: 0;
  }
  .field {
    width: 140px;
  }
  .switch {
    display: flex;
    align-items: center;
    gap: 8px;
    min-height: var(--control);
  }

  /* Keys */
  .keys {
    display: flex;
    height: 100%;
  }
  .browser,
  .editor {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-width: 0;
  }
  .toolbar,
  .heading {
    display: flex;
    align-items: center;
    gap: 8px;
  }
  .toolbar {
    padding: 6px 12px;
    border-bottom: 1px solid var(--line);
  }
  .footer {
    border-top: 1px solid var(--line);
    border-bottom: 0;
  }
  .toolbar input,
  .heading > :first-child {
    flex: 1;
  }
  .toolbar select {
    inline-size: auto;
    max-width: 40%;
  }
  [role='option'] {
    display: grid;
    grid-template-columns: min(40%, 320px) 1fr;
    grid-auto-flow: column;
    align-items: center;
    gap: 12px;
    width: 100%;
    min-height: calc(var(--control) - 4px);
    padding: 0 12px;
    text-align: left;
  }
  [role='option'] code {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  [role='option'][aria-selected='true'] {
    background: color-mix(in srgb, var(--focus) 14%, var(--surface));
  }
  .editor {
    gap: 6px;
    padding: 6px 12px;
    border-left: 1px solid var(--line);
    background: var(--ground);
  }
  h2 code {
    font-weight: inherit;
    white-space: pre-wrap;
  }
  textarea {
    flex: 1;
    min-height: 64px;
    padding: 6px 10px;
    resize: none;
  }
  pre {
    max-height: 66px;
    margin: 0;
    padding: 6px 12px;
    overflow: auto;
    white-space: pre-wrap;
    background: var(--surface);
  }

  @media (max-width: 720px) {
    header {
      flex-wrap: wrap;
    }
    .status {
      flex: 1;
    }
    [role='tablist'] {
      flex-basis: 100%;
      order: 1;
    }
    [role='tab'] {
      flex: auto;
      padding: 0 6px;
    }
    .keys:has(.editor) .browser,
    thead {
      display: none;
    }
    /* Each table row becomes a list of labelled values. */
    tr {
      display: block;
      padding: 6px 0;
      border-top: 1px solid var(--line);
    }
    td {
      display: block;
      padding: 1px 0 1px 124px;
      border: 0;
    }
    td::before {
      content: attr(data-column);
      float: left;
      margin-left: -124px;
      color: var(--ink-soft);
    }
  }
`;

/** Unlike a `style` element, a constructed sheet is allowed by any Content Security Policy. */
export function createStyleSheet(): CSSStyleSheet {
  // The lab's sizes are in rem, which here would depend on the app's root font size.
  const shared = controls.cssText.replace(/([\d.]+)rem/g, 'calc($1 * 15px)');
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(shared + styles.cssText);
  return sheet;
}
