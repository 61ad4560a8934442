import { html, type TemplateResult } from 'lit';

/**
 * A button's text in a table row. People see from the row what it is about, and screen readers hear its full name.
 */
export function label(shown: string, name: string): TemplateResult {
  return html`<span aria-hidden="true">${shown}</span><span class="hidden-text">${name}</span>`;
}
