export {
  BROWSER_ARGS,
  findFirefox,
  findHeadlessShell,
  FIREFOX_PREFS,
} from '../src/cli/common/system-browsers.mjs';
export declare function findBrowser(): string | undefined;
export declare function findOrInstallBrowser(): string;
