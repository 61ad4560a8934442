/** What belongs to the picture and to every view, and is not needed before somebody acts. */
import './frame/confirm-dialog.ts';
import '../diagram/members.ts';
import '../diagram/playback-bar.ts';
import '../diagram/stage/parts.ts';

export { confirmationOf, startOver } from './texts/confirmation.ts';
export { focusFirstControl } from './first-control.ts';
export { perform } from './perform.ts';
