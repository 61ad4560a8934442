import { plural } from '../../shared/text/plural.ts';
import type { CheckResult, KeyResult } from './linearizability.ts';
import { drawKey, escapeHtml, ordersOf, PICTURE_STYLE, type DrawnFault } from './picture.ts';

/** Renders checked histories as a self-contained HTML page. */

interface Shown {
  readonly file: string;
  readonly result: CheckResult;
  readonly faults?: readonly DrawnFault[];
}

const BAR_LEGEND = {
  placed: 'In the order',
  open: 'Not in the order',
  info: 'Failed, or outcome unknown',
  error: 'First violation',
};
const FAULT_LEGEND: Record<DrawnFault['kind'], string> = {
  network: 'Network fault',
  pause: 'Pause',
  crash: 'Crash or restart',
  reload: 'Reloaded or closed tab',
};

export function renderHtml(shown: readonly Shown[]): string {
  const sections = shown.map(({ file, result, faults = [] }) => {
    const keys = result.keys.map((key) => renderKey(key, faults)).join('\n');
    return `<section><h1>${escapeHtml(file)}</h1><p>${badge(result.verdict)} ${plural(result.operations, 'operation')}</p>${keys}</section>`;
  });
  const hasFaults = shown.some(({ faults }) => faults !== undefined);
  const legend = legendOf('sample', BAR_LEGEND) + (hasFaults ? legendOf('fault', FAULT_LEGEND) : '');
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Linearizability</title><style>${STYLE}</style></head>
<body><header><button id="jump" type="button">Jump to the first error</button>
<p>Each bar is an operation from its call to its return. The numbers show the linearization order. Hover over a bar or
focus it for details.</p><ul class="legend" aria-label="Legend">${legend}</ul></header>
<main>${sections.join('\n')}</main><output id="why" aria-live="polite"></output>
<script>${SCRIPT}</script></body></html>
`;
}

function legendOf(group: string, labels: Readonly<Record<string, string>>): string {
  const items = Object.entries(labels).map(
    ([kind, label]) => `<li><span class="${group} ${kind}"></span>${label}</li>`,
  );
  return items.join('');
}

function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

function badge(verdict: string): string {
  const symbol = verdict === 'linearizable' ? '✓' : verdict === 'unknown' ? '?' : '✗';
  return `<strong class="verdict ${verdict.replace(' ', '-')}">${symbol} ${verdict}</strong>`;
}

function renderKey(key: KeyResult, faults: readonly DrawnFault[]): string {
  const orders = ordersOf(key);
  const drawings = (orders.length === 0 ? [[]] : orders).map((order) =>
    drawKey(key, order, undefined, null, faults),
  );
  const partial = key.failure === null ? '' : 'longest partial order ';
  const choices =
    drawings.length < 2
      ? ''
      : `<p class="choices" role="group">${drawings
          .map(
            (_, at) =>
              `<button type="button" data-show="${at}" aria-pressed="${at === 0}">${partial}${at + 1}</button>`,
          )
          .join(' ')}</p>`;
  const pictures = drawings
    .map((svg, at) => `<div class="picture"${at === 0 ? '' : ' hidden'}>${svg}</div>`)
    .join('');
  return `<article><h2>${escapeHtml(capitalized(key.title))} ${badge(key.verdict)}</h2>${choices}${pictures}</article>`;
}

const STYLE = `
:root { color-scheme: light dark; --ground: #fff; --text: #1a1d21; --soft: #5b6470; --line: #d5dae0; --placed: #dbe9fb; --open: #eceff3; --info: #f6ecd2; --error: #f9d3d3; --mark: #1f5fbf; --bad: #a31515; }
@media (prefers-color-scheme: dark) { :root { --ground: #16181c; --text: #e8eaed; --soft: #a3adba; --line: #3a4048; --placed: #1e3a5f; --open: #2b3037; --info: #4a3d1a; --error: #5c2020; --mark: #8ab8ff; --bad: #ff9d9d; } }
* { box-sizing: border-box; } body { margin: 0; padding: 16px 16px 96px; background: var(--ground); color: var(--text); font: 15px/1.5 system-ui, sans-serif; }
header { display: flex; flex-wrap: wrap; gap: 8px 16px; align-items: center; } header p { margin: 0; color: var(--soft); max-width: 70ch; }
h1 { font-size: 20px; overflow-wrap: anywhere; } h2 { font-size: 16px; display: flex; flex-wrap: wrap; gap: 8px; }
button { font: inherit; padding: 6px 12px; border: 1px solid var(--line); border-radius: 6px; background: var(--open); color: var(--text); cursor: pointer; } button[aria-pressed=true] { border-color: var(--mark); } button:disabled { opacity: .5; cursor: default; }
.verdict { color: var(--mark); } .verdict.not-linearizable { color: var(--bad); }
${PICTURE_STYLE}
.fault.network { --tint: #d9730d; } .fault.pause { --tint: #1a9c8b; } .fault.crash { --tint: #a04ee0; } .fault.reload { --tint: #4c9a1f; }
.fault rect { fill: var(--tint); fill-opacity: .3; stroke: var(--tint); } .fault .shade { fill-opacity: .08; stroke: none; }
.legend { flex-basis: 100%; display: flex; flex-wrap: wrap; gap: 4px 16px; margin: 0; padding: 0; list-style: none; font-size: 13px; } .legend li { display: flex; gap: 6px; align-items: center; }
.legend span { inline-size: 22px; block-size: 13px; border: 1px solid var(--line); } .sample { border-radius: 4px; background: var(--open); } .sample.placed { background: var(--placed); } .sample.info { background: var(--info); border: 1px dashed var(--soft); } .sample.error { background: var(--error); border: 2px solid var(--bad); }
.legend .fault { border-color: var(--tint); background: color-mix(in srgb, var(--tint) 35%, transparent); }
#why { position: fixed; inset: auto 0 0 0; padding: 12px 16px; background: var(--ground); border-top: 1px solid var(--line); overflow-wrap: anywhere; } #why:empty { display: none; }
`;

const SCRIPT = `
const why = document.getElementById('why');
const tell = ({ target }) => { const bar = target.closest?.('[data-why]'); if (bar) why.textContent = bar.dataset.why; };
document.addEventListener('mouseover', tell); document.addEventListener('focusin', tell);
document.addEventListener('click', ({ target }) => {
  const button = target.closest('[data-show]'); if (!button) return;
  const article = button.closest('article');
  article.querySelectorAll('.picture').forEach((picture, at) => { picture.hidden = at !== Number(button.dataset.show); });
  article.querySelectorAll('[data-show]').forEach((other) => other.setAttribute('aria-pressed', String(other === button)));
});
const jump = document.getElementById('jump'); const error = document.querySelector('[data-error]');
jump.disabled = error === null; if (!error) jump.textContent = 'There is no error';
jump.addEventListener('click', () => { error.scrollIntoView({ block: 'center', inline: 'center' }); error.focus(); });
`;
