/** Gives the focus to the first control of a place. A place without controls gets the focus itself. */
export function focusFirstControl(place: HTMLElement | null): void {
  if (place === null || focusWithin(place)) return;
  place.tabIndex = -1;
  place.focus();
  // Tab skips everything in a shadow host that has a negative index.
  place.addEventListener('blur', () => place.removeAttribute('tabindex'), { once: true });
}

/** The browser refuses the focus to what is hidden or disabled, so each candidate is tried. */
function focusWithin(element: Element): boolean {
  if ((element instanceof HTMLElement || element instanceof SVGElement) && element.tabIndex >= 0) {
    element.focus();
    if (element.matches(':focus')) return true;
  }
  const children =
    element instanceof HTMLSlotElement
      ? element.assignedElements({ flatten: true })
      : [...(element.shadowRoot ?? element).children];
  return children.some(focusWithin);
}
