import { html, type TemplateResult } from 'lit';
import { plural } from './format.ts';
import type { CodeProblem } from '../model/pairing.ts';

export { openTab } from './actions.ts';

// Class panel

export const heading = 'Class';
export const about =
  'Students can watch your cluster and answer lesson questions on their phones. They do not join the ' +
  'cluster and cannot change it.';
export const open = 'Open a class';
export const classCode = 'Class QR code';
export const groups = 'Groups of three';
export const end = 'End the class';
export const aboutGroups =
  'Each group of three leaves the class and gets its own cluster to experiment with.';

export function followers(count: number): string {
  return plural(count, 'viewer');
}

// Code scanner

export const camera = 'Camera preview';
export const point = 'Point the camera at the other device’s code.';

export const notAllowed =
  'Camera access is blocked. Allow it in the browser’s site settings, or paste the code.';
export const noCamera = 'No camera is available. Paste or type the code.';
export const busy = 'Another program is using the camera. Close that program, or paste the code.';

export function failed(reason: string): string {
  return `Could not start the camera: ${reason}. Paste or type the code.`;
}

// Join

export const everyTab = 'every tab is a node';
export const joinLink = 'Member link';
export const copyLink = 'Copy link';
export const qrCode = 'QR code';
export const withoutServer = 'Without a server';
export const newCluster = 'New cluster';
export const startAnew = 'Start anew from this tab’s data';

export const copying = 'Copying';
export const linkCopied = 'Link copied.';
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

// Pairing dialog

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

// Pairing problems

/** What is wrong with another device's code, and what to do about it. */
export const PROBLEMS: Readonly<Record<CodeProblem, string>> = {
  damaged: 'This code is incomplete or contains a typo. Copy or scan it again.',
  foreign: 'This code belongs to another cluster. Both devices must open the same one.',
  own: 'This is this device’s own code. Enter the one that the other device shows.',
  ended:
    'This code has expired. Generate a new one on the other device. If that also fails, check the clocks on both devices.',
  stale:
    'This code is a reply to an earlier code or to another tab. Scan the code above with the other device again.',
  offline: 'This device has no network. Join the other device’s Wi-Fi or hotspot first.',
  unreachable:
    'The devices cannot reach each other. Connect both to a network that allows traffic between devices ' +
    '(many guest networks do not), and try again with the new code above.',
};

// QR dialog

export const join = 'Join with a phone';
export const follow = 'Follow with a phone';
export const scanThis = 'Scan this code with the camera.';
export const whoJoins = 'Anyone who sees it can join the cluster.';
export const whoFollows = 'Anyone who sees it can follow this page.';
export const drawing = 'Generating…';
export const qrIsHereOnly = 'Other devices cannot open this link because it points to localhost.';

export function noQrCode(problem: string): string {
  return `Could not generate the QR code: ${problem} Copy the link instead. If the server has stopped, restart it and reload this page.`;
}

export function codeOf(link: string, follows: boolean): string {
  return `QR code for the ${follows ? 'class' : 'member link'} ${link}`;
}

// Shown code

export const asText = 'Code as text';
export const copyCode = 'Copy code';
export const picture = 'QR code for the other device';
export const copied = 'Copied.';

export const refused: TemplateResult = html`<span class="doubt">The browser blocked clipboard access.</span>
  Select the text and copy it manually.`;
