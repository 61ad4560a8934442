/** What follows the cluster in every tab of real nodes, also in a hidden one. It is loaded after the first paint. */
import './banners/banner-list.ts';
import './banners/status-mark.ts';

export { TourRecorder } from '../start/tour-recorder.ts';
