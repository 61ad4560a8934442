import { html, type TemplateResult } from 'lit';
export { openTab } from '../../model/texts/actions.ts';

export const everyTab = 'every tab is a node';
export const joinLink = 'Member’s link';
export const copyLink = 'Copy link';
export const qrCode = 'QR code';
export const withoutServer = 'Without a server';
export const newCluster = 'New cluster';
export const startAnew = 'Start anew from this tab’s data';

export const copying = 'Copying';
export const copied = 'Link copied.';
export const selected = 'The browser did not let this page copy. The link is selected: press Ctrl+C or ⌘C.';

export const trust =
  'Whoever has this link is in the cluster: can read, write and remove everything in it. Give it only to those you trust.';

/** `isHereOnly`: the link's address means the device itself. */
export function reach(isHereOnly: boolean): string {
  return `It works in any browser ${isHereOnly ? 'of this machine' : 'that reaches this address'}.`;
}

export function noDialog(reason: string): string {
  return `The dialog could not be loaded: ${reason}. If the server is gone, start it and reload this page.`;
}

/** `command`: shows a command. */
export function hereOnly(command: (line: string) => TemplateResult): TemplateResult {
  return html`Another device cannot open this link: its address means the device itself, on every device. For
  phones and other computers, start the server with ${command('npm start -- --https --host 0.0.0.0')} In an
  app with the package, start it with ${command('npx tabraft --https --host 0.0.0.0')} Then open the page at
  an address that it prints.`;
}
