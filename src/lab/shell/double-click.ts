const CONTROLS = 'button, wa-button, a[href], summary';

/**
 * Ignores the rest of a double click if another control has appeared under the pointer since its first click. For
 * example, Restart appears where Crash was. Controls are compared by label, because rendering reuses elements.
 */
export function guardDoubleClicks(root: HTMLElement): void {
  let first: string | null = null;
  const onClick = (event: MouseEvent): void => {
    // `detail` counts consecutive clicks. It is 0 for the keyboard.
    if (event.detail === 0) return;
    const label = labelAt(event);
    if (event.detail === 1) first = label;
    if (label === null || label === first) return;
    event.preventDefault();
    event.stopPropagation();
  };
  root.addEventListener('click', onClick, { capture: true });
}

/** The clicked control's label. Uses the outermost control, because the native button in a `wa-button` has no text. */
function labelAt(event: Event): string | null {
  const control = event
    .composedPath()
    .findLast((target): target is Element => target instanceof Element && target.matches(CONTROLS));
  return control === undefined ? null : (control.ariaLabel ?? control.textContent.trim());
}
