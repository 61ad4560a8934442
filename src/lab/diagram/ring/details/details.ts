/** The parts of the ring that the first paint does not need: messages, logs, handles, marks and the legend. */
export { below } from './below.ts';
export { drawFlights } from './draw.ts';
export { handles } from './handles.ts';
export { Reports } from './reports.ts';
export { styles } from './styles.ts';
export { momentAt } from '../../../common/playback/moment-at.ts';
