import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { LESSON_MARK } from '../../../common/entry-label.ts';
import { scriptOf } from '../../../../base/script-keys.ts';
import { abd } from '../../../model/texts/algorithms.ts';
import { FOLDED } from './logs.ts';
import type { Sight } from '../common/sight.ts';
import * as text from '../../texts/stage/footnotes.ts';

/** One line below the rows that explains their signs. */
export function footnotes({ algorithm, figures, calls }: Sight): unknown {
  const shown = [...calls.slice(-1), ...figures.flatMap(({ live }) => live?.detail.copy ?? [])];
  const hasLessonKey = shown.some(({ key }) => scriptOf(key) === 'lesson');
  const note = (sign: string, meaning: string): unknown => html`<span><b>${sign}</b> ${meaning}</span>`;
  return keyed(
    hasLessonKey,
    html`<p class="footnotes">
      ${hasLessonKey ? note(LESSON_MARK, text.lessonKey) : nothing}
      ${algorithm === 'abd' ? note(abd, text.aboutAbd) : [note(FOLDED, text.folded), note(text.term, text.aboutTerm)]}
    </p>`,
  );
}
