import { html, type TemplateResult } from 'lit';
import { marks } from '../texts/timeline/timeline.ts';

const MARKS: readonly (readonly [glyph: string, tone: string, meaning: string])[] = [
  ['▬▬', '', marks.leads],
  ['◇', 'doubt', marks.election],
  ['★', 'doubt', marks.elected],
  ['▾▴', 'calm', marks.call],
  ['▪', 'good', marks.entry],
  ['▬', 'soft', marks.disk],
  ['✓', 'good', marks.commit],
  ['⚑', 'bad', marks.fault],
  ['✕', 'bad', marks.lost],
];

/** The legend of the timeline's symbols. Screen readers use the event list instead. */
export function legend(): TemplateResult {
  return html`<ul class="legend small" aria-hidden="true">
    ${MARKS.map(
      ([glyph, tone, meaning]) =>
        html`<li class=${tone} data-glyph=${glyph}><span class="soft">${meaning}</span></li>`,
    )}
  </ul>`;
}
