import { html, nothing, type TemplateResult } from 'lit';
import { icon, type IconName } from '../../../lab/common/look/icons.ts';

/** The content of one of the panel's tabs. */
export interface Section {
  readonly title: string;
  /** Starts any reads that are not running yet, and returns the content. */
  render(): unknown;
  /** Stops reading, because the section is no longer visible. */
  pause?(): void;
  /** Handles the Escape key. Returns false if there was nothing to dismiss. */
  dismiss?(): boolean;
}

export type Tone = 'good' | 'bad' | 'doubt' | 'calm';

const ICONS: Record<Tone, IconName> = { good: 'ok', bad: 'error', doubt: 'warning', calm: 'info' };

interface ButtonOptions {
  readonly look?: 'primary' | 'danger';
  readonly isDisabled?: boolean;
  /** If true, the button gets the focus when the focused control disappears. */
  readonly takesFocus?: boolean;
}

/** A disabled button stays focusable, so that keyboard users keep their place while it is busy. */
export function button(
  label: string,
  onClick: () => unknown,
  { look, isDisabled = false, takesFocus = false }: ButtonOptions = {},
): TemplateResult {
  return html`<button
    type="button"
    class="button ${look ?? ''}"
    aria-disabled=${isDisabled}
    ?data-takes-focus=${takesFocus}
    @click=${isDisabled ? nothing : () => onClick()}
  >
    ${label}
  </button>`;
}

export function notice(tone: Tone, text: string): TemplateResult {
  return html`<p class="notice ${tone}">${icon(ICONS[tone])}<span>${text}</span></p>`;
}

export function mark(name: IconName, text: string, tone?: Tone): TemplateResult {
  return html`<span class="mark ${tone ?? ''}">${icon(name)}${text}</span>`;
}

const MAX_TEXT_CHARS = 500;
const MAX_ROWS = 200;

export function shortened(text: string): string {
  return text.length > MAX_TEXT_CHARS ? `${text.slice(0, MAX_TEXT_CHARS)}…` : text;
}

export function code(text: string): TemplateResult {
  return html`<code>${shortened(text)}</code>`;
}

export function table(
  title: string,
  columns: readonly string[],
  rows: readonly (readonly unknown[])[],
  ifEmpty = 'None.',
): TemplateResult {
  if (rows.length === 0)
    return html`<h2>${title}</h2>
      <p class="soft">${ifEmpty}</p>`;
  return html`<h2>${title}</h2>
    <table aria-label=${title}>
      <thead>
        <tr>
          ${columns.map((column) => html`<th scope="col">${column}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.slice(0, MAX_ROWS).map(
          (cells) =>
            html`<tr>
              ${cells.map((cell, at) => html`<td data-column=${columns[at] ?? ''}>${cell}</td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
    ${rows.length > MAX_ROWS ? html`<p class="soft">${rows.length - MAX_ROWS} more are not shown.</p>` : nothing}`;
}

/** Moves the focus among sibling controls with two arrow keys, Home and End. Returns the newly focused control. */
export function moveFocus(event: KeyboardEvent, back: string, forward: string): HTMLElement | undefined {
  const controls = [...(event.currentTarget as Element).children] as HTMLElement[];
  const at = controls.indexOf(event.target as HTMLElement);
  const targets: Partial<Record<string, number>> = { [back]: at - 1, [forward]: at + 1, Home: 0, End: -1 };
  const target = targets[event.key];
  if (target === undefined) return undefined;
  event.preventDefault();
  const control = controls.at(target % controls.length);
  control?.focus();
  return control;
}

export function valueOf({ target }: Event): string {
  return (target as HTMLInputElement).value;
}
