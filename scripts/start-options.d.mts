export interface StartOptions {
  help: boolean;
  https: boolean;
  /** Null: only this machine. */
  host: string | null;
  port: number;
  /** The sites whose pages may use the server, besides its own. `*`: all. */
  origins: string[];
  /** The file given with `--config`. Null: there was none. */
  config: string | null;
  /** What the server shares with the TURN servers. Null: what the configuration says. */
  turnSecret: string | null;
  /** Where several servers share their rooms. Null: what the configuration says. */
  redis: string | null;
  /** The folder given with `--serve`. Null: the server serves the lab. */
  appDir: string | null;
  /** False: the relay is off, whatever the configuration says. */
  relay: boolean;
  /** Where the server answers STUN. Null: nowhere. A `host` of null means all addresses. */
  stun: { port: number; host: string | null } | null;
  log: 'text' | 'json';
}
export type CommandName = 'start' | 'npx' | 'tabraft';
export declare function installedCommand(env: Readonly<Record<string, string | undefined>>): CommandName;
export declare function commandLine(command: CommandName, options: string): string;
export declare function runCommand(
  command: CommandName,
  start: (options: StartOptions) => Promise<void>,
  subcommands?: readonly { readonly name: string; readonly about: string }[],
): Promise<void>;
export declare function readStartOptions(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): StartOptions;
