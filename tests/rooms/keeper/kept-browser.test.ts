import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { systemClock, type Clock } from '../../../src/shared/base/clock.ts';
import { endFormerBrowser } from '../../../src/rooms/keeper/browser/former-browser.ts';
import { KeptBrowser, type KeptBrowserSetup } from '../../../src/rooms/keeper/kept-browser.ts';
import { keepersFolder } from '../../support/kept-room.ts';

const SITE = 'https://app.test';
/** No system has a process with this id. */
const NO_PID = 2 ** 30;
const DEFAULT_FLAGS = ['--disable-features=A,B', '--enable-features=', '--enable-features=C', '--other'];

/** A browser with a fake Playwright. `onCommand` sees each command of the DevTools protocol. */
function rig(pid = NO_PID) {
  const profile = keepersFolder();
  const contexts: EventEmitter[] = [];
  const onCommand = vi.fn<(method: string, params?: object) => void>();
  const send = (method: string, params?: object): Promise<object> => {
    onCommand(method, params);
    return Promise.resolve({ arguments: DEFAULT_FLAGS, processInfo: [{ type: 'browser', id: pid }] });
  };
  const browser = { newBrowserCDPSession: () => Promise.resolve({ send }), close: vi.fn() };
  const newPage = () => Promise.resolve(Object.assign(new EventEmitter(), { close: vi.fn() }));
  const chromium = {
    launch: vi.fn().mockResolvedValue(browser),
    launchPersistentContext: vi.fn((_folder: string, _options: { args: string[] }) => {
      const context = new EventEmitter();
      contexts.push(context);
      const close = () => Promise.resolve(context.emit('close'));
      return Promise.resolve(
        Object.assign(context, { browser: () => browser, pages: () => [], newPage, close }),
      );
    }),
  };
  const setup = { chromium, executablePath: 'chromium', profile, hasSandbox: true, timeoutMs: 1000 };
  const kept = new KeptBrowser(setup as unknown as KeptBrowserSetup);
  return { kept, chromium, browser, contexts, onCommand, profile, folder: join(profile, 'browser') };
}

test('the browser starts with Playwright’s feature flags plus flags that prevent storage eviction', async () => {
  const { kept, chromium, browser } = rig();
  await kept.newPage(SITE);
  const args = chromium.launchPersistentContext.mock.calls[0]?.[1].args;
  expect(args?.filter((arg) => arg.includes('-features='))).toEqual([
    '--enable-features=C,StorageQuotaSettings:ShouldRemainAvailableBytes/0/PoolSizeRatio/1',
    expect.stringMatching(/^--disable-features=A,B,WebRtcHideLocalIpsWithMdns,/),
  ]);
  expect(args).toContain('--no-first-run');
  expect(args).not.toContain('--other');
  expect(browser.close).toHaveBeenCalledOnce();
});

test('a site added later gets durable storage in the same browser', async () => {
  const { kept, contexts, onCommand } = rig();
  await kept.newPage(SITE);
  await kept.newPage('https://later.test');
  const grant = { origin: 'https://later.test', permissions: ['durableStorage'] };
  expect(onCommand).toHaveBeenCalledWith('Browser.grantPermissions', grant);
  expect(contexts).toHaveLength(1);
});

test('a browser that exits during startup is replaced, and so is the next one', async () => {
  const { kept, chromium, contexts, onCommand } = rig();
  onCommand.mockImplementation((method) => {
    if (method === 'SystemInfo.getProcessInfo' && contexts.length === 1) contexts[0]?.emit('close');
  });
  await expect(kept.newPage(SITE)).rejects.toThrow('The browser did not start: It exited immediately.');
  await kept.newPage(SITE);
  contexts[1]?.emit('close');
  await kept.newPage(SITE);
  expect(contexts).toHaveLength(3);
  expect(chromium.launch).toHaveBeenCalledOnce();
});

test.each([false, true])(
  'closing deletes the browsing history (browser already exited: %s)',
  async (hasEnded) => {
    const { kept, contexts, folder } = rig();
    await kept.newPage(SITE);
    mkdirSync(join(folder, 'Default'), { recursive: true });
    for (const name of ['History', 'IndexedDB']) writeFileSync(join(folder, 'Default', name), '');
    if (hasEnded) contexts[0]?.emit('close');
    await kept.close();
    expect(readdirSync(join(folder, 'Default'))).toEqual(['IndexedDB']);
  },
);

/** A process that stands for a browser, and runs until it is ended. */
function startProcess(...args: string[]) {
  const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 60_000)', '--', ...args]);
  onTestFinished(() => void child.kill());
  return { child, exit: once(child, 'exit') };
}

test.skipIf(process.platform === 'win32').each([
  ['is killed', false, 'SIGKILL'],
  ['is not killed after it exits, because its PID may have been reused', true, 'SIGTERM'],
])('a browser that opens no page %s', async (_, hasEnded, signal) => {
  const { child, exit } = startProcess();
  const { kept, contexts, onCommand } = rig(child.pid);
  onCommand.mockImplementation((method) => {
    if (method !== 'Browser.grantPermissions') return;
    if (hasEnded) contexts[0]?.emit('close');
    throw new Error('stuck');
  });
  await expect(kept.newPage(SITE)).rejects.toThrow('stuck');
  child.kill();
  expect(await exit).toEqual([null, signal]);
});

test('a browser whose sandbox cannot start does not run without it', async () => {
  const { kept, chromium, contexts } = rig();
  chromium.launch.mockRejectedValue(new Error('[err] No usable sandbox!'));
  await expect(kept.newPage(SITE)).rejects.toThrow(/Debian.*Ubuntu.*Docker.*keepers\.md/);
  expect(chromium.launch.mock.calls).toEqual([[expect.objectContaining({ chromiumSandbox: true })]]);
  expect(contexts).toEqual([]);
});

describe.skipIf(process.platform !== 'linux')('a browser left over from an earlier command', () => {
  function leaveLock(profile: string, folder: string): string {
    const socket = join(profile, 'singleton');
    mkdirSync(folder);
    symlinkSync('another-host-27', join(folder, 'SingletonLock'));
    symlinkSync(socket, join(folder, 'SingletonSocket'));
    return socket;
  }

  test('has its lock removed if the lock names another host', async () => {
    const { kept, profile, folder } = rig();
    leaveLock(profile, folder);
    await kept.newPage(SITE);
    expect(readdirSync(folder)).toEqual([]);
  });

  test('keeps its lock while it is running, and no second browser starts', async () => {
    const { kept, contexts, profile, folder } = rig();
    const holder = createServer().listen(leaveLock(profile, folder));
    await once(holder, 'listening');
    await expect(kept.newPage(SITE)).rejects.toThrow('Another Chromium process is using the profile.');
    expect([contexts.length, readdirSync(folder).length]).toEqual([0, 2]);
    await once(holder.close(), 'close');
    await kept.newPage(SITE);
  });

  test.each([
    ['is killed if it hangs', 'browser', 'SIGKILL'],
    ['is not confused with a process that has reused its PID', 'other', 'SIGTERM'],
  ])('%s', async (_, used, signal) => {
    const { profile, folder } = rig();
    const { child, exit } = startProcess(`--user-data-dir=${join(profile, used)}`);
    writeFileSync(join(profile, 'pid'), String(child.pid));
    // The command line of a new process is empty for a moment.
    await expect
      .poll(() => readFileSync(`/proc/${String(child.pid)}/cmdline`, 'utf8'), { timeout: 20_000 })
      .toContain('--user-data-dir');
    let waitedMs = 0;
    const fastClock: Clock = {
      ...systemClock,
      after(ms, task) {
        waitedMs += ms;
        return systemClock.after(ms / 25, task);
      },
    };
    await endFormerBrowser(join(profile, 'pid'), folder, fastClock);
    // A browser that is closing gets time for that.
    expect(waitedMs >= 10_000).toBe(signal === 'SIGKILL');
    child.kill();
    expect(await exit).toEqual([null, signal]);
  });
});
