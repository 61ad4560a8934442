import type { CommandOptions } from '../../../signaling/main.ts';

export interface StartOptions extends CommandOptions {
  help: boolean;
  version: boolean;
}
export type CommandName = 'start' | 'npx' | 'tabraft';
export declare function installedCommand(env: Readonly<Record<string, string | undefined>>): CommandName;
export declare function commandLine(command: CommandName, options: string): string;
export declare function changedCommandLine(
  command: CommandName,
  args: readonly string[],
  option: string,
): string;
export declare function runCommand(
  command: CommandName,
  start: (options: StartOptions) => Promise<void>,
  subcommands?: readonly { readonly name: string; readonly about: string }[],
): Promise<void>;
export declare function readStartOptions(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): StartOptions;
