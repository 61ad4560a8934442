/** The view Use, which is loaded when it is opened. */
import '@awesome.me/webawesome/dist/components/input/input.js';
import './data.ts';
