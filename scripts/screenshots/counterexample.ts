import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../setup/setup.mjs';

const RULES = pathToFileURL(join(ROOT, 'src/core/raft/rules.ts')).href;
const EDIT = `import { RULES } from ${JSON.stringify(RULES)}; RULES.hasVoteToGive = () => true;`;
/** The default bounds include this scenario, but reach it later. */
const SCENARIO = '--protocol room --members 3 --operations campaign,campaign --slow all --ordered';

/** Returns what `npm run explore` prints after the README's edit, which lets a node vote twice. */
export function exploreDoubleVoting(): string {
  const edit = `data:text/javascript,${encodeURIComponent(EDIT)}`;
  const args = ['--import', 'tsx', '--import', edit, 'tools/explore/main.ts', ...SCENARIO.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: ROOT,
    encoding: 'utf8',
    timeout: 120_000,
  });
  if (status !== 1) throw new Error(`The explorer found no violation: ${stdout}${stderr}`);
  return stdout;
}
