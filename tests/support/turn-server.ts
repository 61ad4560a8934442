import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findProgram } from './programs.ts';

export const TURN_SERVER = findProgram('turnserver');

/** The file in this language that docs/deploying.md tells people to write, for a machine with these addresses. */
export async function turnRecipe(
  language: 'ini' | 'json',
  address: string,
  privateAddress = address,
): Promise<string> {
  const page = await readFile(new URL('../../docs/deploying.md', import.meta.url), 'utf8');
  const [, section = ''] = page.split('\n## Through a TURN server\n');
  const [, text = ''] = new RegExp(`\`\`\`${language}\n([^]*?)\`\`\``).exec(section) ?? [];
  if (!text.includes('192.0.2.7')) throw new Error(`docs/deploying.md has no recipe in ${language}.`);
  return text.replaceAll('192.0.2.7', address).replaceAll('10.0.0.7', privateAddress);
}

/** Runs coturn with the content of a configuration file. Returns a function that stops it. */
export async function startTurnServer(folder: string, configuration: string): Promise<() => Promise<void>> {
  if (TURN_SERVER === undefined) throw new Error('There is no coturn.');
  const file = join(folder, 'turnserver.conf');
  await writeFile(file, configuration);
  const own = ['--no-cli', '--log-file=stdout', `--pidfile=${folder}/pid`, `--userdb=${folder}/users`];
  const child = spawn(TURN_SERVER, ['-c', file, ...own], { stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  await new Promise<void>((resolve, reject) => {
    child.once('exit', () => reject(new Error(`coturn ended: ${output}`)));
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => {
        output += chunk.toString();
        if (output.includes('Total General servers')) resolve();
      });
  });
  return async () => {
    if (child.exitCode !== null) return;
    child.kill('SIGKILL');
    await once(child, 'exit');
  };
}
