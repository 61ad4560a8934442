export const join = 'Join with a phone';
export const follow = 'Follow with a phone';
export const point = 'Point the camera at it.';
export const whoJoins = 'Whoever sees it can join, and is in the cluster then.';
export const whoFollows = 'Whoever sees it can follow this page.';
export const drawing = 'Drawing …';
export const hereOnly =
  'No other device can open this: its address means the device itself, on every device.';

export function noCode(problem: string): string {
  return `The code could not be drawn: ${problem} If the server is gone, start it and reload this page; or copy the link instead.`;
}

export function codeOf(link: string, follows: boolean): string {
  return `QR code of the ${follows ? 'class' : 'member’s link'} ${link}`;
}
