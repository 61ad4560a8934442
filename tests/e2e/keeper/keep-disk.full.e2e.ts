import { execFileSync } from 'node:child_process';
import { appendFile, mkdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expect, test } from '../support/fixtures.ts';
import { keptSite, type KeptSite } from '../support/kept-site.ts';

/** Each value has 60 KB that cannot be compressed. */
function write(page: Page, prefix: string, count: number): Promise<void> {
  return page.evaluate(
    async (keys) => {
      for (const key of keys) {
        const value = btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(45_000))));
        await appCluster.put(key, value, { timeoutMs: 8000 });
      }
    },
    Array.from({ length: count }, (_, at) => `${prefix}${at}`),
  );
}

test('a keeper warns before its disk is full, and its room survives the full disk', async ({
  profile: home,
  otherBrowser,
}) => {
  test.skip(process.platform !== 'linux' || process.getuid?.() !== 0, 'It mounts a small disk.');
  test.setTimeout(600_000); // npm and two builds, on a machine that may be busy
  const disk = join(home, 'disk');
  await mkdir(disk);
  execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=200m', 'tmpfs', disk]);
  try {
    await using site = await keptSite(home, await otherBrowser());
    await survive(site, disk);
  } finally {
    execFileSync('umount', ['--lazy', disk]);
  }
});

async function survive(site: KeptSite, disk: string): Promise<void> {
  await write(site.host, 'a/', 180);
  const profile = join(disk, 'keeper');
  const first = site.keep(profile);
  await first.until('ready');

  const filler = join(disk, 'filler');
  const fillUp = async (leftBytes: number): Promise<void> => {
    const { bavail, bsize } = await statfs(disk);
    await appendFile(filler, Buffer.alloc(bavail * bsize - leftBytes));
  };
  await fillUp(75e6);
  await first.until('disk-low');
  await expect(appendFile(filler, Buffer.alloc(200e6))).rejects.toThrow('ENOSPC');
  // A write that finds no space makes Chromium look for a site to evict.
  await expect(write(site.host, 'b/', 1000)).rejects.toThrow();
  await first.until('disk-full');
  await site.host.context().close();
  await rm(filler);
  await first.end();

  const second = site.keep(profile);
  await second.until('ready');
  expect(first.output + second.output).not.toContain('lost');
}
