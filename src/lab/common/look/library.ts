/**
 * Imports Web Awesome components individually, because the whole library is ten times as large. Each component
 * registers itself, and theme.css styles it. Avoid components that show a `wa-icon`, because the browser would fetch
 * the icon from another site. use.ts, inspect.ts and invite.ts import the components that only their views need.
 */
import '@awesome.me/webawesome/dist/components/button/button.js';
import '@awesome.me/webawesome/dist/components/callout/callout.js';
// Every page that shows components imports this module.
import './replaced-text.ts';
