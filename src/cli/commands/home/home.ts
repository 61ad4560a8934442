/**
 * Where a tool runs: in a checkout of the project, or in the installed package. The tools import the `HOME` of
 * checkout.ts. scripts/package/build-tools.mjs replaces it with that of package.ts.
 */
export interface Home {
  /** The command that runs a tool, such as `npx --no-install tabraft sim --seeds 3`. */
  command(tool: string, args?: string): string;
  /** The command that starts the server. */
  readonly serverCommand: string;
  /** Help text for `--json` that explains how to suppress other output, such as npm's. May be empty. */
  readonly aboutJson: string;
  /** The script of the processes that run a user's module for `sim`. */
  readonly simWorker: URL;
  /** Returns the location of a page in docs/, for use in messages. */
  doc(page: string): string;
}

/**
 * The files and the browser that some tools need. A tool gets them from its entry: tabraft.ts passes the built files of the
 * package, and the entries in scripts/tools build them on demand.
 */
export interface ToolAssets {
  /** The configuration file to use without `--config`, or null for the built-in settings. */
  readonly configFile: string | null;
  /** Returns the directory of the built page. */
  page(): Promise<string>;
  /** Returns the path of a Chromium. Throws an error that says what to install. */
  browser(): Promise<string>;
  timeline(): Promise<TimelineFiles>;
}

/** The assets that a standalone HTML file needs to show a trace in the lab's timeline. */
export interface TimelineFiles {
  readonly script: string;
  readonly style: string;
}
