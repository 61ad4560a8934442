export declare const BROWSER_ARGS: string[];
export declare const FIREFOX_PREFS: Record<string, string | number | boolean>;
export declare function findChromium(playwrightsOwn: string): string | undefined;
export declare function findFirefox(): string | undefined;
export declare function findHeadlessShell(): string | undefined;
