/** The Learn view, loaded after the first paint. */
import './lessons.ts';
