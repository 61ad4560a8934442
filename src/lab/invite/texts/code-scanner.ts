export const camera = 'What the camera sees';
export const point = 'Point the camera at the other device’s code.';

export const notAllowed =
  'This page may not use the camera. Allow it in the browser’s settings for this site, or paste the code.';
export const noCamera = 'This device has no camera that the browser can use. Paste or type the code.';
export const busy = 'The camera is busy: another program uses it. Close that program, or paste the code.';

export function failed(reason: string): string {
  return `The camera cannot be used: ${reason}. Paste or type the code.`;
}
