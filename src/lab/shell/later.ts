/** Code shared by the stage and all views, loaded lazily because it is not needed until the user acts. */

import './frame/confirm-dialog.ts';
import '../diagram/members.ts';
import '../diagram/playback-bar.ts';
import '../diagram/stage/parts.ts';

export { confirmationOf, startOver } from '../texts/confirmation.ts';
export { perform } from './perform.ts';

/** Focuses a section's first control, or the section itself if it has none. */
export function focusFirstControl(place: HTMLElement | null): void {
  if (place === null || focusWithin(place)) return;
  place.tabIndex = -1;
  place.focus();
  // Remove the negative tabindex afterwards, or Tab would skip everything in this shadow host.
  place.addEventListener('blur', () => place.removeAttribute('tabindex'), { once: true });
}

/** Tries each candidate in turn, because hidden and disabled elements cannot receive focus. */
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
