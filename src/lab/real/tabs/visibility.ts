/**
 * What a page knows of its own tab. `closing`: the page is being left. A browser that discards a hidden tab to save
 * memory tells the page nothing, so others conclude it from the last word: a tab that was not closed but hidden.
 */
export const SIGHTS = ['visible', 'hidden', 'frozen', 'closing'] as const;
export type TabSight = (typeof SIGHTS)[number];

const EVENTS: readonly (readonly [type: string, (before: TabSight) => TabSight])[] = [
  // A tab that is being closed is hidden after that. This must not be its last word.
  ['visibilitychange', (before) => (before === 'closing' ? before : document.visibilityState)],
  ['freeze', () => 'frozen'],
  ['resume', () => document.visibilityState],
  ['pagehide', () => 'closing'],
  ['pageshow', () => document.visibilityState],
];

/** Follows the tab. `onChange` is called within the event: the page may not run afterwards. */
export class PageVisibility {
  now: TabSight = document.visibilityState;

  constructor(onChange: () => void) {
    // They all pass the window, those of the document as well.
    for (const [type, sightAfter] of EVENTS)
      addEventListener(
        type,
        () => {
          this.now = sightAfter(this.now);
          onChange();
        },
        { capture: true },
      );
  }
}

/** Whether a member's tab sleeps, if that was the last word of a page that is silent now. */
export function isAsleep(last: TabSight | null): boolean {
  return last === 'hidden' || last === 'frozen';
}
