import type { ExerciseView } from '../model/view.ts';

/** The student's rules that this build's nodes run. `npm run exercise tabs` replaces this module (tools/exercise/tabs.ts). */
export const EXERCISE: ExerciseView | null = null;
