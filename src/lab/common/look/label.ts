import { html, type TemplateResult } from 'lit';

/** A button label with a full name for screen readers. Sighted users get the context from the table row. */
export function label(shown: string, name: string): TemplateResult {
  return html`<span aria-hidden="true">${shown}</span><span class="hidden-text">${name}</span>`;
}
