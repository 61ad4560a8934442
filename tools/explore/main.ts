import { ProgressLine } from '../../src/cli/commands/output.ts';
import { exitStatusOf } from '../../src/cli/commands/usage.ts';
import { parseOptions } from './options.ts';
import { run } from './run.ts';

const progress = new ProgressLine();

function print(line: string): void {
  progress.clear();
  console.log(line);
}

function main(): number {
  const options = parseOptions(process.argv.slice(2));
  if (typeof options !== 'string') return run(options, { print, progress: (line) => progress.show(line) });
  print(options);
  return 0;
}

process.exitCode = await exitStatusOf('explore', () => Promise.resolve(main()));
