import { execFileSync, spawnSync } from 'node:child_process';
import { type Browser, chromium } from '@playwright/test';
import { expect, test } from './fixtures.ts';
import { LAUNCH } from './launch.ts';
import { Namespace } from '../../../tools/bench/namespace.ts';

/** Set in a run that may change the network: nothing else runs in it. */
const OWN_NETWORK = 'TABRAFT_OWN_NETWORK';
export const isOwnNetwork = process.env[OWN_NETWORK] !== undefined;

/** The address of the interface that scripts/netns.sh makes. */
export const OWN_ADDRESS = '10.77.0.1';

/**
 * Adds a test that runs the one test of a file in a network of its own. `missing`: why this machine cannot run it. Null:
 * it can.
 */
export function repeatInOwnNetwork(file: string, missing: string | null = null, timeoutMs?: number): void {
  test('this file’s test passes in its own network namespace', () => {
    test.skip(isOwnNetwork, 'this is the run in that network');
    test.skip(missing !== null, missing ?? '');
    if (timeoutMs !== undefined) test.setTimeout(timeoutMs);
    const netns = 'scripts/netns.sh';
    test.skip(spawnSync('sh', [netns, '--check']).status !== 0, 'network namespaces need Linux and root');
    const run = ['npx', 'playwright', 'test', file, '--reporter=line', `--output=test-results/${file}`];
    const env = { ...process.env, [OWN_NETWORK]: 'yes' };
    const { status, stdout } = spawnSync('sh', [netns, ...run], { encoding: 'utf8', env });
    expect(status, stdout).toBe(0);
    expect(stdout).toContain('1 passed');
  });
}

/** `ip` without the words that are for people. */
export function ip(...args: string[]): void {
  execFileSync('ip', args);
}

/**
 * Starts a browser on a machine of its own: a network namespace with one wire to this one. Machines with different numbers
 * have no way to each other.
 */
export async function launchElsewhere(number: number, folder: string): Promise<Browser> {
  const machine = await Namespace.create();
  machine.addWire(`wire${number}`, 'eth0', `10.78.${number}.2/24`);
  ip('address', 'add', `10.78.${number}.1/24`, 'dev', `wire${number}`);
  machine.run('ip', 'route', 'add', 'default', 'dev', 'eth0');
  const executablePath = await machine.wrap(LAUNCH.executablePath, folder);
  const browser = await chromium.launch({ ...LAUNCH, executablePath });
  browser.once('disconnected', () => machine.close());
  return browser;
}
