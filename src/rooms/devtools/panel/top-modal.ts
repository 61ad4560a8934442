const MODAL = 'dialog:modal';

/**
 * Returns the modal dialog that makes the rest of the page inert, if any. No API exposes the order of open dialogs, but
 * only the topmost one can contain the focus or be hit by a pointer. If it has neither the focus nor a backdrop, this
 * falls back to `previous`, and then to the document order.
 */
export function topModal(previous: Element | null): Element | null {
  return (
    modalAround(innermost((root) => root.activeElement)) ??
    modalAround(innermost((root) => root.elementFromPoint(0, 0))) ??
    modalAround(previous) ??
    [...document.querySelectorAll(MODAL)].at(-1) ??
    null
  );
}

/** Repeats a lookup in nested shadow roots, because each root reports only the next one's host. */
function innermost(find: (root: DocumentOrShadowRoot) => Element | null): Element | null {
  let element = find(document);
  while (element?.shadowRoot) {
    const inner = find(element.shadowRoot);
    if (inner?.getRootNode() !== element.shadowRoot) break;
    element = inner;
  }
  return element;
}

/** Like `closest`, but follows slots and leaves shadow roots. */
function modalAround(start: Element | null): Element | null {
  let element = start;
  while (element !== null && !element.matches(MODAL)) {
    const { assignedSlot, parentNode, parentElement } = element;
    element = assignedSlot ?? (parentNode instanceof ShadowRoot ? parentNode.host : parentElement);
  }
  return element;
}
