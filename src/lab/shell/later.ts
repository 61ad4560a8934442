/** Code shared by the stage and all views, loaded lazily because it is not needed until the user acts. */
import './frame/confirm-dialog.ts';
import '../diagram/members.ts';
import '../diagram/playback-bar.ts';
import '../diagram/stage/parts.ts';

export { confirmationOf, startOver } from '../texts/confirmation.ts';
export { focusFirstControl } from './first-control.ts';
export { perform } from './perform.ts';
