export { BROWSER_ARGS, findFirefox, findHeadlessShell, FIREFOX_PREFS } from './system-browsers.mjs';
export declare function findBrowser(): string | undefined;
export declare function findOrInstallBrowser(): string;
