const CONTROLS = 'button, wa-button, a[href], summary';
/** Marks a control that users press in quick succession, such as Next or Zoom in, or an ancestor of such controls. */
const REPEATABLE = '[data-repeatable]';

/**
 * Makes a double click on a control count as one click, wherever its second click lands. The control may start something
 * that must not start twice, or a dialog or another control may have appeared under the pointer. For example, Restart
 * appears where Crash was. Controls are compared by label, because rendering reuses elements.
 */
export function guardDoubleClicks(root: HTMLElement): void {
  let first: string | null = null;
  const onClick = (event: MouseEvent): void => {
    // `detail` counts consecutive clicks. It is 0 for the keyboard.
    if (event.detail === 0) return;
    const path = event.composedPath().filter((target) => target instanceof Element);
    const label = labelIn(path);
    if (event.detail === 1) first = label;
    // A user who keeps clicking one button, such as Put, means to repeat it.
    const mayRepeat = event.detail !== 2 || label === null || path.some((one) => one.matches(REPEATABLE));
    if (label === first && mayRepeat) return;
    event.preventDefault();
    event.stopPropagation();
  };
  root.addEventListener('click', onClick, { capture: true });
}

/** The clicked control's label. Uses the outermost control, because the native button in a `wa-button` has no text. */
function labelIn(path: readonly Element[]): string | null {
  const control = path.findLast((element) => element.matches(CONTROLS));
  return control === undefined ? null : (control.ariaLabel ?? control.textContent.trim());
}
