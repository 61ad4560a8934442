import { namedIn } from '../diagram/texts/ring/named.ts';
import type { LessonScene } from '../model/classroom.ts';
import { topicsIn } from './texts/stage/topics.ts';
import type { StageDetails } from '../model/view.ts';

/** The stage details for the teacher's sentence. Older releases send none, so they are inferred from the text. */
export function detailsOf(lesson: LessonScene | null): StageDetails | undefined {
  if (lesson === null) return undefined;
  return lesson.shows ?? { ...topicsIn(lesson.text), entries: namedIn(lesson.text, []).indexes };
}
