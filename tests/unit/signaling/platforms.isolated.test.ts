import { exec } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';
import { readStartOptions } from '../../../src/cli/common/start-options.ts';
import { serveFolder } from '../../support/served-folder.ts';
import { sendJoin } from '../../support/signaling-site.ts';

// The tutorial's settings, under an imitation of Render and Railway.

const TUTORIAL = 'docs/tutorial.md';

function settingOf(pattern: RegExp): string {
  const [, setting] = pattern.exec(readFileSync(TUTORIAL, 'utf8')) ?? [];
  if (setting === undefined) throw new Error(`${TUTORIAL} has no ${pattern.source}`);
  return setting;
}

const START_OPTIONS = settingOf(/"start": "tabraft (.+)"/);
const RENDER_FLAG = settingOf(/`npm start -- (.+?)` on Render/);

test.each([
  ['the start command', 'Railway', START_OPTIONS, []],
  ['the documented flag', 'Render', `${START_OPTIONS} ${RENDER_FLAG}`, ['10.0.0.9']],
])('%s gives each visitor on %s their own limits', async (_source, _platform, args, innerProxies) => {
  const { trustProxy } = readStartOptions(args.split(' '), {});
  const site = await serveFolder('an app', {}, { trustProxy, limits: { connectionsPerAddress: 1 } });
  const visit = async (chain: string) => {
    const headers = { 'x-forwarded-for': [chain, ...innerProxies].join(', ') };
    return (await sendJoin(site, crypto.randomUUID(), { headers })).next();
  };
  expect(await visit('192.0.2.1, 203.0.113.1')).toMatchObject({ type: 'joined' });
  expect(await visit('192.0.2.2, 203.0.113.1')).toMatchObject({ type: 'joined' });
  // Neither another edge nor a forged entry makes a new visitor.
  expect(await visit('192.0.2.1, 203.0.113.2')).toMatchObject({ code: 'too-many-connections' });
  expect(await visit('192.0.2.3, 192.0.2.1, 203.0.113.1')).toMatchObject({ code: 'too-many-connections' });
});

test('the build command does not remove the cache that Railway mounts', async () => {
  const cached = 'node_modules/.vite/cached';
  const { folder } = await serveFolder('an app', {
    'package.json': JSON.stringify({ scripts: { build: 'mkdir dist' } }),
    'package-lock.json': JSON.stringify({ lockfileVersion: 3, packages: {} }),
    '.npmrc': 'offline=true\naudit=false\nupdate-notifier=false\ncache=.cache\n',
    [cached]: '',
  });
  // `npm test` sets variables that would make this npm work on the checkout.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)));
  await promisify(exec)(settingOf(/\| Build command \| `(.+?)`/), { cwd: folder, env });
  expect(existsSync(join(folder, 'dist'))).toBe(true);
  expect(existsSync(join(folder, cached))).toBe(true);
});

test('both platforms get the same major version of Node', async () => {
  const files = new Map((await codeBlocksOf(TUTORIAL)).map(({ file, code }) => [file, code]));
  expect(files.get('.node-version')).toMatch(/^\d+\n$/);
  // Railway prefers `engines` to that file, and Render does not.
  expect(files.get('package.json')).not.toContain('engines');
});
