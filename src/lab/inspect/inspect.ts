/** The Faults and Inspect views, loaded on demand. */
import '@awesome.me/webawesome/dist/components/input/input.js';
import '@awesome.me/webawesome/dist/components/progress-bar/progress-bar.js';
import './curves/curves.ts';
import './faults/faults.ts';
import './logs/logs.ts';
import './promises.ts';
import './tests/tests.ts';
import './timeline/section.ts';
