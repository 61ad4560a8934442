import { html, type TemplateResult } from 'lit';
import { withoutServer } from './join.ts';

export const title = 'Connect without a server';
export const preparing = 'Generating a code…';
export const ended = 'The code has expired.';
export const connected = 'Connected. The other tabs on both devices will connect automatically.';
export const newCode = 'Show a new code';

export const showFirst = '1. Show this to the other device';
export const takeSecond = '2. Enter the code from that device';
export const showBack = 'Show this to the first device';

export const code = 'Code from the other device';
export const connect = 'Connect';
export const connecting = 'Connecting…';
export const scan = 'Scan with the camera';
export const stopCamera = 'Stop the camera';

export const elsewhere =
  'This code is for another cluster. Joining it leaves the current cluster, so save the current member ' +
  'link if you want to return.';
export const joinThat = 'Join that cluster';

export const impossible = 'this page cannot connect without a server';

/** Instructions for the other device. `isHereOnly`: the code's link has a localhost address. */
export function scanThere(isHereOnly: boolean, until: string): TemplateResult {
  return html`${isHereOnly ? html`The other device cannot open a localhost link. Open the lab there at another address, press <b>${withoutServer}</b>, and scan or paste this code.` : html`Scan this code with the other device’s camera to join, or press <b>${withoutServer}</b> there and paste it.`}
  The code expires at ${until}, but anyone with the link can still join later.`;
}

export function scanBack(until: string): string {
  return `Scan or paste it there before ${until}. Keep this page open, and it will connect automatically.`;
}

export function noCode(reason: string): string {
  return `Could not generate a code: ${reason}`;
}

export function unusable(reason: string): string {
  return `The code cannot be used: ${reason}`;
}
