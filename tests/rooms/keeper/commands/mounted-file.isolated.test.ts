import { mkdirSync, rmSync, statSync } from 'node:fs';
import type * as Files from 'node:fs/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runTask } from '../../../../src/rooms/keeper/commands/room-tasks.ts';
import { FakeMachine } from '../../../support/fake-keeper.ts';
import { LINK, SECRET } from '../../../support/kept-room.ts';

const disk = vi.hoisted(() => ({ maxFileBytes: Infinity }));

vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof Files>();
  const rename: typeof real.rename = async (from, to) => {
    if (String(to).endsWith('links.txt')) throw Object.assign(new Error('busy'), { code: 'EBUSY' });
    await real.rename(from, to);
  };
  // As on Windows, opening a directory succeeds with any flags.
  const open: typeof real.open = async (path, flags, mode) => {
    const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
    const handle = await real.open(path, isFolder ? 'r' : flags, mode);
    const write = handle.write.bind(handle);
    // A write that fills the disk is cut short without an error.
    return Object.assign(handle, {
      write: (bytes: Buffer, offset: number, length: number, position: number) =>
        write(bytes, offset, Math.min(length, disk.maxFileBytes - position), position),
    });
  };
  return { ...real, open, rename };
});

test('a command edits a mounted file in place and rejects a read-only one', async () => {
  const machine = new FakeMachine(`# Friday\r\n${LINK.url}\r\n# The end`);
  machine.stored.add(SECRET);
  machine.hosted.add(SECRET);
  const keeper = machine.start();
  await runTask(keeper, { kind: 'release', room: LINK.id });
  await runTask(keeper, { kind: 'forget', room: LINK.id });
  expect(machine.links).toBe('# Friday\r\n# The end');
  rmSync(machine.linksFile);
  mkdirSync(machine.linksFile);
  await expect(runTask(keeper, { kind: 'add', link: LINK.url })).rejects.toThrow('nothing was changed');
});

test('a mounted file keeps its links if the disk fills up during an edit', async () => {
  const machine = new FakeMachine(`${LINK.url}\n# The end`);
  const before = machine.links;
  disk.maxFileBytes = before.length + 2;
  onTestFinished(() => void (disk.maxFileBytes = Infinity));
  await expect(machine.start().deps.file.retire(LINK.id, { note: 'Gone' })).rejects.toThrow('disk is full');
  expect(machine.links.trimEnd()).toBe(before);
});
