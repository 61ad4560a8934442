/** An element over the whole ring, for things that move. Screen readers skip it. */
export function createLayer(className: string): HTMLElement {
  return Object.assign(document.createElement('div'), { className, ariaHidden: 'true' });
}
