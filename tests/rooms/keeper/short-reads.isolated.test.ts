import { open, type FileHandle } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { RoomBackups } from '../../../src/rooms/keeper/backups.ts';
import { keepersFolder } from '../../support/kept-room.ts';

type Read = (
  this: FileHandle,
  buffer: Buffer,
  offset: number,
  length: number,
  position: number,
) => Promise<unknown>;

test.each([1, 40, 4096])(
  'an older state does not supersede a backup that is read %i bytes at a time',
  async (most) => {
    const backups = new RoomBackups(
      { folder: join(keepersFolder(), 'backups'), everyMs: 1000, count: 2 },
      'aaaaaaaa',
    );
    const keys = `{"key":"a","value":"${'1'.repeat(most)}"}\n`;
    const file = await backups.add(`{"format":"tabraft-backup","revision":1234}\n${keys}{"end":true}\n`);
    const handle = await open(file);
    await handle.close();
    const prototype = Object.getPrototypeOf(handle) as { read: Read };
    const { read } = prototype;
    const spy = vi.spyOn(prototype, 'read').mockImplementation(function (
      this: FileHandle,
      buffer,
      offset,
      length,
      position,
    ) {
      return read.call(this, buffer, offset, Math.min(length, most), position);
    });
    onTestFinished(() => spy.mockRestore());

    expect(await backups.isSuperseded(basename(file), 1233)).toBe(false);
    expect(await backups.isSuperseded(basename(file), 1234)).toBe(true);
  },
);
