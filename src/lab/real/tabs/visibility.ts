/**
 * A tab's visibility and lifecycle state. `closing` means that the page is unloading. A page gets no event when the
 * browser discards its tab, so other pages infer that from a last report of `hidden` or `frozen`.
 */
export const VISIBILITIES = ['visible', 'hidden', 'frozen', 'closing'] as const;
export type TabVisibility = (typeof VISIBILITIES)[number];

const EVENTS: readonly (readonly [type: string, (before: TabVisibility) => TabVisibility])[] = [
  // A closing tab also becomes hidden, but its last report must remain `closing`.
  ['visibilitychange', (before) => (before === 'closing' ? before : document.visibilityState)],
  ['freeze', () => 'frozen'],
  ['resume', () => document.visibilityState],
  ['pagehide', () => 'closing'],
  ['pageshow', () => document.visibilityState],
];

/** Tracks the tab's visibility. `onChange` is called synchronously, because the page may not run after the event. */
export class PageVisibility {
  now: TabVisibility = document.visibilityState;

  constructor(onChange: () => void) {
    // A capturing listener on the window also receives the document's events.
    for (const [type, visibilityAfter] of EVENTS)
      addEventListener(
        type,
        () => {
          this.now = visibilityAfter(this.now);
          onChange();
        },
        { capture: true },
      );
  }
}

/** Whether a disconnected tab is asleep, judging by its last reported visibility. */
export function isAsleep(last: TabVisibility | null): boolean {
  return last === 'hidden' || last === 'frozen';
}
