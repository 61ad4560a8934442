/** Closes the open dialogs, also in shadow roots. A modal dialog in a hidden view would block the page unseen. */
export function closeDialogs(root: ParentNode): void {
  for (const element of root.querySelectorAll('*')) {
    if (element instanceof HTMLDialogElement) element.close();
    if (element.shadowRoot !== null) closeDialogs(element.shadowRoot);
  }
}
