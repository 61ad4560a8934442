import type { HistoryOperation } from '../../instruments/check/history/history.ts';
import type { TraceStory } from '../../instruments/trace/story/telling.ts';

export interface EventPlace {
  readonly node: string;
  readonly seq: number;
}

/** Asks the page to show an event in the timeline. */
export class RevealEvent extends CustomEvent<EventPlace> {
  constructor(place: EventPlace) {
    super('tabraft-reveal', { detail: place, bubbles: true, composed: true });
  }
}

/** Asks the page to search the events for these words. */
export class SearchForEvent extends CustomEvent<string> {
  constructor(words: string) {
    super('tabraft-search-for', { detail: words, bubbles: true, composed: true });
  }
}

export interface Question {
  readonly operation: HistoryOperation;
  /** Receives the explanation, or null if there is none and the page has already told the user why. */
  readonly answer: (story: TraceStory | null) => void;
}

/** Asks the page why an operation of a test got no answer. */
export class WhyEvent extends CustomEvent<Question> {
  constructor(question: Question) {
    super('tabraft-why', { detail: question, bubbles: true, composed: true });
  }
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-reveal': RevealEvent;
    'tabraft-search-for': SearchForEvent;
    'tabraft-why': WhyEvent;
  }
}
