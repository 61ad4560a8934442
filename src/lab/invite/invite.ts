/** The Invite view, loaded on demand. */
import '@awesome.me/webawesome/dist/components/input/input.js';
import './class-panel.ts';
import './join.ts';
