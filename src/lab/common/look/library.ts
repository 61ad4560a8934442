/**
 * The library's components, imported one by one, because the whole library is ten times as large. Each registers
 * itself, and theme.css gives them our tokens. None of them may show a `wa-icon`, which the browser would fetch from
 * elsewhere. use.ts, inspect.ts and invite.ts import those that only their views need.
 */
import '@awesome.me/webawesome/dist/components/button/button.js';
import '@awesome.me/webawesome/dist/components/callout/callout.js';
// Every page that shows components imports this module.
import './replaced-text.ts';
