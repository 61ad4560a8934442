import { existsSync } from 'node:fs';

/**
 * Returns a notice if the current folder has a config.json although the command was given no configuration. The file is
 * not read unasked, because a file with so common a name may belong to another program.
 */
export function unreadConfigNotice(configFile: string | null): string | null {
  if (configFile !== null || !existsSync('config.json')) return null;
  return 'The config.json in this folder is not read. To use it, add --config config.json.';
}
