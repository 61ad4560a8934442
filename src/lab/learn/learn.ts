/** The view Learn, which is loaded after the page has appeared. */
import './lessons.ts';
