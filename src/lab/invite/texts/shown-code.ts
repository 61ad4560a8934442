import { html, type TemplateResult } from 'lit';
export { copyLink } from './join.ts';

export const asText = 'Code as text';
export const copyCode = 'Copy code';
export const picture = 'QR code for the other device';
export const copied = 'Copied.';

export const refused: TemplateResult = html`<span class="doubt">The browser blocked clipboard access.</span>
  Select the text and copy it manually.`;
