import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { NodeLogs } from '../../../src/cli/commands/output.ts';
import { lockProfile } from '../../../src/rooms/keeper/commands/profile-lock.ts';
import { RoomBackups } from '../../../src/rooms/keeper/backups.ts';
import { keepersFolder } from '../../support/kept-room.ts';

const RUNS = { seed: 1, numRuns: 40 };

const affix = fc.constantFrom('.bak', '~', ' (1)', '.gz', '0', '-old', '.');

/** Names that a user might give to a copy of a file: with an addition at the end, or before the extension. */
function copiesOf(name: string): fc.Arbitrary<string> {
  return fc.oneof(
    affix.map((text) => `${name}${text}x`),
    affix.map((text) => name.replace(/\.\w+$/, `${text}$&`)),
    fc.constant(name.replace('.', '_')),
  );
}

function nearMissesOf(name: string): fc.Arbitrary<string[]> {
  return fc.uniqueArray(
    fc.oneof(
      copiesOf(name),
      affix.map((text) => text + name),
    ),
    { minLength: 3 },
  );
}

function folderWith(root: string, names: readonly string[]): string {
  const folder = mkdtempSync(join(root, 'f'));
  for (const name of names) writeFileSync(join(folder, name), 'notes of a user\n');
  return folder;
}

const namesIn = (folder: string): Set<string> => new Set(readdirSync(folder));

it('a keeper deletes only the oldest backups of the same room and kind, until the room is forgotten', async () => {
  const root = keepersFolder();
  const step = fc.record({
    room: fc.constantFrom('aaaaaaaa', 'aaaaaaaa', 'aaaaaaab'),
    kind: fc.constantFrom('regular', 'regular', 'regular', 'last', 'empty', 'forget'),
    // The clock may stand still, or be set back.
    afterMs: fc.constantFrom(0, 1, 1000, 86_400_000, -5000),
  });
  const foreign = nearMissesOf('aaaaaaaa-20010101T000000000Z.jsonl');
  const steps = fc.array(step, { minLength: 6, maxLength: 16 });
  await fc.assert(
    fc.asyncProperty(foreign, fc.integer({ min: 1, max: 3 }), steps, async (others, count, sequence) => {
      const folder = folderWith(root, others);
      let model: { room: string; kind: string; at: number; name: string }[] = [];
      let now = 1.7e12;
      for (const { room, kind, afterMs } of sequence) {
        now += afterMs;
        const backups = new RoomBackups({ folder, everyMs: 1000, count }, room, () => now);
        if (kind === 'forget') {
          await backups.deleteAll();
          model = model.filter((file) => file.room !== room);
        } else {
          backups.isStopping = kind === 'last';
          const keys = kind === 'empty' ? '' : '{"key":"a","value":"1"}\n';
          const name = basename(await backups.add(`{"format":"tabraft-backup"}\n${keys}{"end":true}\n`));
          model = model.filter((file) => file.name !== name);
          const rivals = model.filter((file) => file.room === room && file.kind === kind);
          const surplus = rivals.sort((a, b) => b.at - a.at).slice(kind === 'last' ? 0 : count - 1);
          model = [...model.filter((file) => !surplus.includes(file)), { room, kind, at: now, name }];
        }
        expect(namesIn(folder)).toEqual(new Set([...others, ...model.map(({ name }) => name)]));
      }
    }),
    RUNS,
  );
});

it.skipIf(process.platform === 'win32')(
  'locking a profile deletes only the sockets of former keepers',
  async () => {
    const root = keepersFolder();
    const stale = 'keep-0123abcd.sock';
    await fc.assert(
      fc.asyncProperty(nearMissesOf(stale), async (others) => {
        const folder = folderWith(root, [...others, stale]);
        const lock = await lockProfile(folder, () => Promise.resolve(''));
        await new Promise((resolve) => lock.close(resolve));
        expect(namesIn(folder)).toEqual(new Set(others));
      }),
      RUNS,
    );
  },
);

it('a test run deletes only the logs, traces and recordings of the previous run', () => {
  const root = keepersFolder();
  const foreign = fc.oneof(...['A.log', 'A.trace.jsonl', 'A.recording.jsonl'].map(copiesOf));
  fc.assert(
    fc.property(fc.uniqueArray(foreign), fc.subarray(['A', 'B', 'Ada']), (others, nodes) => {
      const folder = folderWith(root, others);
      mkdirSync(join(folder, 'folder.log'));
      const before = namesIn(folder);
      const logs = new NodeLogs(folder);
      for (const node of nodes) {
        logs.write(node, `2026-01-01T00:00:00.000Z info ${node}: started`);
        logs.writeTrace(node, '{}\n');
        logs.writeRecording(node, '{}\n');
      }
      logs.clear();
      expect(namesIn(folder)).toEqual(before);
    }),
    RUNS,
  );
});
