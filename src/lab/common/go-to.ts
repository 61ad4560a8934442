/** A navigation target: a place in the page, with either the real or the simulated cluster. */
export interface Destination {
  readonly isSimulated: boolean;
  readonly place: string;
}

/** Asks the page to navigate to another section. */
export class GoToEvent extends CustomEvent<string> {
  constructor(id: string) {
    super('tabraft-go-to', { detail: id, bubbles: true, composed: true });
  }
}

/** Signals that the page has navigated to another section. */
export class ArrivedEvent extends CustomEvent<Destination> {
  constructor(destination: Destination) {
    super('tabraft-arrived', { detail: destination, bubbles: true });
  }
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-go-to': GoToEvent;
    'tabraft-arrived': ArrivedEvent;
  }
}
