/** Asks the page to show another place. */
export class GoToEvent extends CustomEvent<string> {
  constructor(id: string) {
    super('tabraft-go-to', { detail: id, bubbles: true, composed: true });
  }
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-go-to': GoToEvent;
  }
}
