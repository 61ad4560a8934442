import { html, type TemplateResult } from 'lit';
export { copyLink } from './join.ts';

export const asText = 'The code as text';
export const copyCode = 'Copy code';
export const picture = 'QR code for the other device';
export const copied = 'Copied.';

export const refused: TemplateResult = html`<span class="doubt">The browser did not let this page copy.</span>
  Select the text, and copy it.`;
