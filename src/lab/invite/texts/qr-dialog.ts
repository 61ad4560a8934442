export const join = 'Join with a phone';
export const follow = 'Follow with a phone';
export const point = 'Scan this code with the camera.';
export const whoJoins = 'Anyone who sees it can join the cluster.';
export const whoFollows = 'Anyone who sees it can follow this page.';
export const drawing = 'Generating…';
export const hereOnly = 'Other devices cannot open this link because it points to localhost.';

export function noCode(problem: string): string {
  return `Could not generate the QR code: ${problem} Copy the link instead. If the server has stopped, restart it and reload this page.`;
}

export function codeOf(link: string, follows: boolean): string {
  return `QR code for the ${follows ? 'class' : 'member link'} ${link}`;
}
