/** Code that watches a real cluster in every tab, including hidden ones. It loads after the first paint. */
import './banners/banner-list.ts';
import './banners/banner-view.ts';

export { TourRecorder } from '../start/progress.ts';
