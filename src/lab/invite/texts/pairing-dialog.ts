import { html, type TemplateResult } from 'lit';
import { withoutServer } from './join.ts';

export const title = 'Connect without a server';
export const preparing = 'Preparing a code …';
export const ended = 'The code has ended.';
export const connected = 'Connected. The two devices introduce their other tabs to each other by themselves.';
export const newCode = 'Show a new code';

export const showFirst = '1. Show this to the other device';
export const takeSecond = '2. Take the code that it shows then';
export const showBack = 'Show this to the first device';

export const code = 'Code of the other device';
export const connect = 'Connect';
export const connecting = 'Connecting …';
export const scan = 'Scan with the camera';
export const stopCamera = 'Stop the camera';

export const elsewhere =
  'This code leads to another cluster. This tab leaves its own one for it; keep the member’s link of that one if you want to come back.';
export const joinThat = 'Join that cluster';

export const impossible = 'this page cannot connect without a server';

/** What the other device does with the code. `isHereOnly`: the code's address means the device itself. */
export function scanThere(isHereOnly: boolean, until: string): TemplateResult {
  return html`${
    isHereOnly
      ? html`Its camera cannot open this link, because the address means the device itself. Open the page
          there under another address, press <b>${withoutServer}</b>, and scan or paste this.`
      : html`Its camera opens this page and joins. Or press <b>${withoutServer}</b> there, and scan or paste
          this.`
  }
  The code works until ${until}. Whoever has the link can join, also later.`;
}

export function scanBack(until: string): string {
  return `Scan or paste it there, until ${until}. Then this page connects by itself. Keep it open.`;
}

export function noCode(reason: string): string {
  return `There is no code: ${reason}`;
}

export function unusable(reason: string): string {
  return `The code cannot be used: ${reason}`;
}
