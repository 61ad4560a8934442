/** The parts of the diagram that the first paint does not need: messages, rows, the client, handles and the legend. */
export { below } from './below.ts';
export { Choice } from './choice.ts';
export { client, clientLine } from './client.ts';
export { drawFlights, flightNear } from './draw.ts';
export { handles } from './handles.ts';
export { rows, spoken } from './rows.ts';
export { sightOf } from './sight.ts';
export { styles } from './styles.ts';
export { algorithmOf } from '../flights.ts';
export { momentAt } from '../../../common/playback/moment-at.ts';
