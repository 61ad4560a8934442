/** The view Invite, which is loaded when it is opened. */
import '@awesome.me/webawesome/dist/components/input/input.js';
import './class-panel.ts';
import './join.ts';
