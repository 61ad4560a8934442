export const camera = 'Camera preview';
export const point = 'Point the camera at the other device’s code.';

export const notAllowed =
  'Camera access is blocked. Allow it in the browser’s site settings, or paste the code.';
export const noCamera = 'No camera is available. Paste or type the code.';
export const busy = 'Another program is using the camera. Close that program, or paste the code.';

export function failed(reason: string): string {
  return `Could not start the camera: ${reason}. Paste or type the code.`;
}
