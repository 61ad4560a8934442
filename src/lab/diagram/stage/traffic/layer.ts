/** Creates an overlay for animations that covers the ring and is hidden from screen readers. */
export function createLayer(className: string): HTMLElement {
  return Object.assign(document.createElement('div'), { className, ariaHidden: 'true' });
}
