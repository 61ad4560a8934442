/** All that the page loads when somebody opens its views. */
import '../../src/lab/shell/watchers.ts';
import '../../src/lab/classroom/follow.ts';
import '../../src/lab/shell/later.ts';
import { sectionsOf } from '../../src/lab/shell/sections/views.ts';

await Promise.all(sectionsOf(false).flatMap(({ load }) => load?.() ?? []));
