import { html, type TemplateResult } from 'lit';
export { openTab } from '../../model/texts/actions.ts';

export const everyTab = 'every tab is a node';
export const joinLink = 'Member link';
export const copyLink = 'Copy link';
export const qrCode = 'QR code';
export const withoutServer = 'Without a server';
export const newCluster = 'New cluster';
export const startAnew = 'Start anew from this tab’s data';

export const copying = 'Copying';
export const copied = 'Link copied.';
export const selected = 'The browser blocked clipboard access. Press Ctrl+C or ⌘C to copy the selected link.';

export const trust =
  'Anyone with this link can join the cluster and read, change or delete all of its data. Share it only with people you trust.';

/** `isHereOnly`: the link has a localhost address. */
export function reach(isHereOnly: boolean): string {
  return `It works in any browser ${isHereOnly ? 'on this machine' : 'that can reach this address'}.`;
}

export function noDialog(reason: string): string {
  return `Could not load the dialog: ${reason}. If the server has stopped, restart it and reload this page.`;
}

/** `command` formats a shell command. */
export function hereOnly(command: (line: string) => TemplateResult): TemplateResult {
  return html`Other devices cannot open a localhost link. To connect phones and other computers, start the
  server with ${command('npm start -- --https --host 0.0.0.0')} If you installed the package, use
  ${command('npx --no-install tabraft --https --host 0.0.0.0')} Then open one of the addresses that it prints.`;
}
