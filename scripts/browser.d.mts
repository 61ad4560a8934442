export {
  BROWSER_ARGS,
  findFirefox,
  findHeadlessShell,
  FIREFOX_PREFS,
} from '../src/tools/common/system-browsers.mjs';
export declare function findBrowser(): string | undefined;
export declare function findOrInstallBrowser(): string;
