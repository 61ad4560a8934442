/** The Use view, loaded on demand. */
import '@awesome.me/webawesome/dist/components/input/input.js';
import './data.ts';
