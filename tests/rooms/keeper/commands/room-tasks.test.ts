import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import type { Keeper } from '../../../../src/rooms/keeper/commands/keeper.ts';
import { parseLinks, roomIdOf } from '../../../../src/rooms/keeper/links.ts';
import { runTask, type RoomTask } from '../../../../src/rooms/keeper/commands/room-tasks.ts';
import { answer, isHealthy } from '../../../../src/rooms/keeper/commands/serve.ts';
import { BACKUP, FakeMachine } from '../../../support/fake-keeper.ts';
import { LINK, OTHER_SECRET, SECRET } from '../../../support/kept-room.ts';

const OTHER_URL = LINK.url.replace(SECRET, OTHER_SECRET);
const OTHER_ID = roomIdOf(OTHER_SECRET);
const NEW_URL = LINK.url.replace(SECRET, 'thirdthirdthirdthird_A');
const RELEASE = { kind: 'release', room: LINK.id } as const;
const FORGET = { kind: 'forget', room: LINK.id } as const;

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 20_000, interval: 5 });
const secretsIn = (text: string) => parseLinks(text).flatMap((line) => ('secret' in line ? line.secret : []));
const statesOf = async (keeper: Keeper) => (await keeper.health()).map(({ state }) => state);
const ask = (keeper: Keeper, task: RoomTask, links: string | null = null) =>
  answer(keeper, JSON.stringify({ ...task, links }), () => undefined);

/** The profile has two rooms, and a member of the first is open. */
function machineWithRooms(links = `# Friday\r\n${LINK.url}\r\n${OTHER_URL}`): FakeMachine {
  const machine = new FakeMachine(links);
  machine.stored.add(SECRET).add(OTHER_SECRET);
  machine.hosted.add(SECRET);
  return machine;
}

async function running(machine = machineWithRooms()) {
  const keeper = machine.run();
  await eventually(async () => expect(await statesOf(keeper)).toEqual(['ready', 'ready']));
  machine.log.length = 0;
  return { machine, keeper };
}

function restoreOf(machine: FakeMachine, more: object = {}): RoomTask {
  const file = join(machine.folder, 'saved.backup');
  writeFileSync(file, BACKUP);
  return { kind: 'restore', file, room: LINK.id, site: null, ...more };
}

describe('a running keeper', () => {
  test.each([
    ['add', () => ({ kind: 'add', link: ` ${NEW_URL}\r\n` }) as const, 3],
    ['backup-now', () => ({ kind: 'backup-now', room: LINK.id }) as const, 2],
    ['release', () => RELEASE, 1],
    ['forget', () => FORGET, 1],
    ['restore', restoreOf, 2],
  ])('carries out %s, and leaves its other room alone', async (_, taskOf, rooms) => {
    const { machine, keeper } = await running();
    const other = keeper.roomOf(OTHER_ID);
    expect(await ask(keeper, taskOf(machine))).toHaveProperty('result');
    await eventually(() => expect(machine.pages.toSorted()).toEqual(secretsIn(machine.links).sort()));
    expect([machine.pages.length, keeper.roomOf(OTHER_ID)]).toEqual([rooms, other]);
    expect([...machine.stored].filter((secret) => !machine.pages.includes(secret))).toEqual([]);
    expect(machine.log.filter((line) => line.startsWith(OTHER_ID))).toEqual([]);
  });

  test('applies edits to the links file, but closes no room because of a typo or a missing file', async () => {
    const { machine, keeper } = await running();
    const before = machine.links;
    appendFileSync(machine.linksFile, NEW_URL);
    await eventually(async () =>
      expect((await statesOf(keeper)).sort()).toEqual(['bad-link', 'ready', 'ready']),
    );
    rmSync(machine.linksFile);
    await eventually(() => expect(machine.log.at(-1)).toContain('cannot be read'));
    expect(machine.pages).toHaveLength(2);
    writeFileSync(machine.linksFile, before.replace(`${LINK.url}\r\n`, ''));
    await eventually(async () => expect(await keeper.health()).toMatchObject([{ room: OTHER_ID, line: 2 }]));
    expect(machine.log.join()).toContain(`${LINK.id} unlisted: `);
    expect([machine.pages, machine.stored.size]).toEqual([[OTHER_SECRET], 2]);
  });

  test.each([
    ['', 'has no link'],
    [`${NEW_URL}\n${OTHER_URL}`, 'more than one link'],
    [NEW_URL.slice(0, -2), 'damaged'],
    [NEW_URL.replace('app.test', 'other.test'), '--origin'],
    [NEW_URL, '--max-rooms'],
  ])('refuses to add "%s" before any page opens: %s', async (link, cause) => {
    const machine = machineWithRooms();
    machine.limits = { origins: ['https://app.test'], maxRooms: 2 };
    const { keeper } = await running(machine);
    const before = machine.links;
    expect(await ask(keeper, { kind: 'add', link })).toEqual({
      error: expect.stringContaining(cause) as string,
    });
    expect(await ask(keeper, { kind: 'add', link: LINK.url })).toMatchObject({ result: { room: LINK.id } });
    expect([machine.links, machine.pages.length, machine.log]).toEqual([before, 2, []]);
  });

  test('adds no room while the links file is missing, because a new file would close the other rooms', async () => {
    const { machine, keeper } = await running();
    rmSync(machine.linksFile);
    expect(await ask(keeper, { kind: 'add', link: NEW_URL })).toEqual({
      error: expect.stringContaining('nothing was changed') as string,
    });
    expect(machine.pages).toHaveLength(2);
  });

  test('prefers the rooms it kept before a restart when the room limit is reached', async () => {
    const machine = machineWithRooms();
    const before = machine.start();
    for (const room of [LINK.id, OTHER_ID]) await runTask(before, { kind: 'backup-now', room });
    await before.closeAll();
    expect([machine.pages, machine.log]).toEqual([[], []]);
    writeFileSync(machine.linksFile, `${NEW_URL}\n${machine.links}`);
    machine.limits = { origins: [], maxRooms: 2 };
    const keeper = machine.run();
    await eventually(async () => expect(await statesOf(keeper)).toEqual(['bad-link', 'ready', 'ready']));
  });

  test('does not sync a room with the links file while a command has locked that room', async () => {
    const { machine, keeper } = await running();
    await keeper.exclusively(LINK.id, async () => {
      await keeper.close(LINK.id);
      await keeper.sync();
      expect(keeper.roomOf(LINK.id)).toBeNull();
    });
    await keeper.stop();
    expect(() => keeper.open(LINK)).toThrow('is stopping');
    expect(machine.pages).toEqual([OTHER_SECRET]);
  });

  test('accepts only one of two concurrent links when one room slot is left', async () => {
    const machine = new FakeMachine('');
    machine.limits = { origins: [], maxRooms: 1 };
    const keeper = machine.run();
    const answers = await Promise.all(
      [LINK.url, OTHER_URL].map((link) => ask(keeper, { kind: 'add', link })),
    );
    expect(answers.flatMap(Object.keys).sort()).toEqual(['error', 'result']);
    expect(secretsIn(machine.links)).toHaveLength(1);
  });

  test('rejects a command for another links file, or a release with no other member, and closes no page', async () => {
    const { machine, keeper } = await running();
    expect(await ask(keeper, RELEASE, '/other.txt')).toEqual({
      error: expect.stringContaining(machine.linksFile) as string,
    });
    expect(await ask(keeper, { ...RELEASE, room: OTHER_ID })).toEqual({
      error: 'The room was not released. No other member has it open.',
    });
    expect(machine.log).toEqual([]);
  });

  test('stays healthy while one room waits for its host, unless that room previously had data', async () => {
    const { machine, keeper } = await running();
    await ask(keeper, { kind: 'add', link: NEW_URL });
    await eventually(async () => expect(await statesOf(keeper)).toEqual(['ready', 'ready', 'joining']));
    const reports = await keeper.health();
    expect([isHealthy(reports), isHealthy(reports.slice(2)), isHealthy([])]).toEqual([true, false, true]);
    await ask(keeper, { kind: 'backup-now', room: OTHER_ID });
    machine.stored.delete(OTHER_SECRET);
    await eventually(async () => expect(isHealthy(await keeper.health())).toBe(false));
  });

  test('writes a final backup of each room that has data, and reports a failed backup', async () => {
    const { machine, keeper } = await running();
    await ask(keeper, { kind: 'add', link: NEW_URL });
    await keeper.stop();
    expect(machine.backups.filter((name) => name.includes('-last'))).toHaveLength(2);
    machine.failing.add('export');
    await keeper.stop();
    const failures = machine.log.filter((line) => line.includes('final backup failed'));
    expect(failures).toHaveLength(2);
    expect(machine.log.join()).not.toContain(SECRET);
  });
});

describe('a restore', () => {
  test('backs up the replica it replaces, edits only that room’s lines, and cannot run twice', async () => {
    const machine = machineWithRooms(`# Friday\r\n${LINK.url}\r\n${LINK.url}\r\n${OTHER_URL}`);
    const keeper = machine.start();
    const { room } = await runTask(keeper, restoreOf(machine));
    const [secret = ''] = secretsIn(machine.links);
    const comment = `# Room ${LINK.id} was restored as ${room}: ${LINK.url}`;
    expect(machine.links.split('\r\n')).toEqual([
      '# Friday',
      comment,
      LINK.url.replace(SECRET, secret),
      comment,
      OTHER_URL,
    ]);
    expect([roomIdOf(secret), [...machine.stored]]).toEqual([room, [OTHER_SECRET, secret]]);
    expect(machine.backups.join()).toContain(LINK.id);
    for (const site of [null, 'https://app.test/'])
      await expect(runTask(keeper, restoreOf(machine, { site }))).rejects.toThrow(`was restored as ${room}.`);
  });

  test.each([LINK.id, null])('of the room %s needs only the site, and runs once', async (room) => {
    const machine = new FakeMachine('');
    const task = restoreOf(machine, { room, site: 'https://app.test/list?a=1' });
    machine.limits = { origins: ['https://app.test'], maxRooms: null };
    rmSync(machine.linksFile);
    const keeper = machine.start();
    await expect(runTask(keeper, { ...task, site: null } as RoomTask)).rejects.toThrow(
      room === null ? /Add --room ID.*add --site/ : /has no room \w{8}\. .*add --site/,
    );
    await expect(runTask(keeper, { ...task, site: 'https://other.test/' } as RoomTask)).rejects.toThrow(
      '--origin',
    );
    const { message } = await runTask(keeper, task);
    expect(message).toMatch(room === null ? /^The backup was restored as/ : /^Room \w{8} was restored as/);
    expect(parseLinks(machine.links)).toMatchObject([
      { url: `https://app.test/list?a=1#c=${[...machine.stored].join()}` },
    ]);
    await expect(runTask(keeper, task)).rejects.toThrow('was restored as');
  });

  test('reports --site as the cause only if that page opens no room', async () => {
    const machine = new FakeMachine('');
    const keeper = machine.start();
    const task = restoreOf(machine, { site: 'https://app.test/list?token=1' });
    machine.failing.add('restore');
    await expect(runTask(keeper, task)).rejects.toThrow(/^restore has failed/);
    machine.isSiteDown = true;
    await expect(runTask(keeper, task)).rejects.toThrow(
      '--site: https://app.test/list opened no room, so nothing was restored. The page cannot be loaded.',
    );
  });

  test('that fails leaves the links and the room unchanged, and prints no link', async () => {
    const { machine, keeper } = await running();
    const before = machine.links;
    machine.failing.add('restore');
    expect(await ask(keeper, restoreOf(machine))).toEqual({
      error: expect.not.stringContaining(SECRET) as string,
    });
    expect([machine.links, machine.log, await keeper.deps.journal.rooms()]).toEqual([before, [], []]);
  });

  test('prunes no existing backup, whether it fails or succeeds', async () => {
    const machine = machineWithRooms();
    machine.backupCount = 1;
    const keeper = machine.start();
    await keeper.deps.backupsOf(LINK.id).add(BACKUP);
    const before = machine.backups;
    machine.failing.add('restore');
    await expect(runTask(keeper, restoreOf(machine))).rejects.toThrow('restore has failed');
    expect(machine.backups).toEqual(before);
    machine.failing.clear();
    await runTask(keeper, restoreOf(machine));
    expect(machine.backups).toEqual([...before, expect.stringContaining(LINK.id)]);
  });

  test('re-enables pruning if it fails after backing up the old room', async () => {
    const machine = machineWithRooms();
    machine.backupCount = 1;
    const { keeper } = await running(machine);
    const { journal } = keeper.deps;
    const write = journal.write.bind(journal);
    journal.write = (id, task) =>
      task?.step === 'unlist' ? Promise.reject(new Error('ENOSPC')) : write(id, task);
    await expect(runTask(keeper, restoreOf(machine))).rejects.toThrow('The disk is full.');
    await keeper.roomOf(LINK.id)?.backUp();
    expect(machine.backups.filter((name) => name.includes(LINK.id))).toHaveLength(1);
  });

  test('continues with a warning if the old replica cannot be backed up', async () => {
    const machine = machineWithRooms();
    machine.failing.add('export');
    const { message } = await runTask(machine.start(), restoreOf(machine));
    expect(message).toMatch(/was restored as .* could not be backed up: export has failed/);
    expect(message).not.toContain(SECRET);
  });

  test.each([
    [
      'the backup folder is unwritable',
      (machine: FakeMachine) => writeFileSync(join(machine.folder, 'backups'), ''),
    ],
    [
      'its replicas have forked',
      (machine: FakeMachine) => (machine.diagnosis = { fork: { kind: 'copied-browser' } }),
    ],
    ['the room has no quorum', (machine: FakeMachine) => (machine.diagnosis = { phase: 'no-quorum' })],
  ])('keeps the old replica until --forget if %s', async (_, spoil) => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    spoil(machine);
    expect((await runTask(keeper, restoreOf(machine))).message).toContain(`--forget ${LINK.id}`);
    expect(machine.stored.has(SECRET)).toBe(true);
    rmSync(join(machine.folder, 'backups'), { recursive: true });
    await runTask(keeper, FORGET);
    expect([...machine.stored].sort()).toEqual(secretsIn(machine.links).sort());
  });

  test('that is rolled back does not delete another room’s successor', async () => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    await keeper.deps.journal.write(LINK.id, { step: 'found', url: LINK.url, stored: [...machine.stored] });
    machine.stored.add('successorsuccessorsu_A').delete(OTHER_SECRET);
    await runTask(keeper, { kind: 'backup-now', room: LINK.id });
    expect(machine.stored.size).toBe(2);
  });

  test('rejects a backup of a different kept room', async () => {
    const machine = machineWithRooms();
    const file = join(machine.folder, `${OTHER_ID}-20260504T180002114Z.jsonl`);
    writeFileSync(file, BACKUP);
    await expect(runTask(machine.start(), restoreOf(machine, { file }))).rejects.toThrow(
      'would create a fork',
    );
  });

  test('followed by --forget keeps the replaced room if that room was added again', async () => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    const { room } = await runTask(keeper, restoreOf(machine));
    await runTask(keeper, { kind: 'add', link: LINK.url });
    await runTask(keeper, { kind: 'forget', room });
    expect(secretsIn(machine.links)).toEqual([OTHER_SECRET, SECRET]);
    expect(machine.backups.join()).toContain(LINK.id);
  });

  test('followed by --forget also deletes the replaced rooms', async () => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    const first = await runTask(keeper, restoreOf(machine));
    await expect(runTask(keeper, restoreOf(machine))).rejects.toThrow('specify it with --room');
    const { room } = await runTask(keeper, restoreOf(machine, { room: first.room }));
    const { message } = await runTask(keeper, { kind: 'forget', room });
    expect(message).toContain(`replaced were also deleted: ${LINK.id}, ${first.room}.`);
    expect([machine.links, machine.backups]).toEqual([`# Friday\r\n${OTHER_URL}`, []]);
  });

  test('works if the page cannot erase rooms, and deletes the old replica once it can', async () => {
    const machine = machineWithRooms();
    machine.failing.add('storedRooms').add('erase');
    const { message } = await runTask(machine.start(), restoreOf(machine));
    expect([message, machine.stored.has(SECRET)]).toEqual([
      expect.stringContaining('still has a copy'),
      true,
    ]);
    machine.failing.clear();
    machine.run();
    await eventually(() => expect(machine.stored.has(SECRET)).toBe(false));
    await eventually(() => expect(machine.log.join()).toContain('Recovered from an interrupted command'));
  });
});

describe('releasing a room', () => {
  test.each([
    ['The page cannot be loaded.', (machine: FakeMachine) => (machine.isSiteDown = true)],
    ['export has failed', (machine: FakeMachine) => machine.failing.add('export')],
  ])('leaves the serving page open if it fails with "%s"', async (cause, spoil) => {
    const { machine, keeper } = await running();
    const room = keeper.roomOf(LINK.id);
    spoil(machine);
    expect(await ask(keeper, RELEASE)).toEqual({
      error: expect.stringContaining(`The room was not released. ${cause}`) as string,
    });
    expect(keeper.roomOf(LINK.id)).toBe(room);
    expect(machine.pages).toContain(SECRET);
  });

  test('succeeds even if only the serving page is connected to another member', async () => {
    const { machine, keeper } = await running();
    machine.leavingDiagnosis = { links: [{ name: 'K', state: 'connected', channel: 'local' }] };
    expect(await runTask(keeper, RELEASE)).toMatchObject({ state: 'released' });
  });

  test('makes the second page leave only after the serving page has left and closed', async () => {
    const { machine, keeper } = await running();
    const wasServing: boolean[] = [];
    machine.onLeave = () => wasServing.push(machine.pages.includes(SECRET));
    await runTask(keeper, RELEASE);
    expect(wasServing).toEqual([true, false]);
  });

  test('lets the keeper continue serving the room until the release can finish', async () => {
    const machine = machineWithRooms();
    await machine.start().deps.journal.write(LINK.id, { step: 'leave', url: LINK.url });
    machine.failing.add('export');
    const keeper = machine.run();
    await eventually(() => expect(machine.pages).toContain(SECRET));
    machine.failing.clear();
    await eventually(() => expect(machine.links).toContain('was released'));
    expect(keeper.roomOf(LINK.id)).toBeNull();
  });

  test.each([
    ['cannot be loaded', { phase: 'starting', node: null }],
    ['is corrupt', { phase: 'joining', node: { lastIndex: 0 }, storage: { unreadableReplicas: 1 } }],
    ['is open in another page', { phase: 'joining', node: { lastIndex: 0 }, links: [{ channel: 'local' }] }],
  ])('does not, on resuming, treat a replica that %s as deleted', async (_, diagnosis) => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    await keeper.deps.journal.write(LINK.id, { step: 'leave', url: LINK.url });
    machine.diagnosis = { ...diagnosis, name: null };
    await expect(runTask(keeper, RELEASE)).rejects.toThrow('was not released');
    expect(machine.stored.has(SECRET)).toBe(true);
  });

  test('writes a backup, and allows --forget afterwards', async () => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    await runTask(keeper, RELEASE);
    expect(machine.links).toBe(`# Friday\r\n# Room ${LINK.id} was released: ${LINK.url}\r\n${OTHER_URL}`);
    expect([machine.left.has(SECRET), machine.backups.length]).toEqual([true, 1]);
    await expect(runTask(keeper, RELEASE)).rejects.toThrow('was released.');
    await runTask(keeper, FORGET);
    expect([machine.links, machine.backups]).toEqual([`# Friday\r\n${OTHER_URL}`, []]);
    await expect(runTask(keeper, FORGET)).rejects.toThrow(`The file has ${OTHER_ID} (line 2).`);
  });

  test.each([
    ['No other member', (machine: FakeMachine) => machine.hosted.clear()],
    [
      'No other member has it open',
      (machine: FakeMachine) => (machine.onLeave = () => machine.hosted.clear()),
    ],
    ['leave has failed', (machine: FakeMachine) => machine.failing.add('leave')],
    ['cannot be loaded', (machine: FakeMachine) => (machine.isSiteDown = true)],
  ])('changes nothing if it fails with "%s"', async (cause, spoil) => {
    const machine = machineWithRooms();
    const before = machine.links;
    const keeper = machine.start();
    spoil(machine);
    await expect(runTask(keeper, RELEASE)).rejects.toThrow(cause);
    expect([machine.links, machine.stored.size, await keeper.deps.journal.rooms()]).toEqual([before, 2, []]);
  });
});

describe('a rollback that the keeper has not noticed yet', () => {
  const rollback = { savedAt: 1000, digest: 'abcdef01', text: () => Promise.resolve(BACKUP) };

  test.each([
    ['release', () => RELEASE, ''],
    ['restore', restoreOf, ''],
    ['restore whose backup fails', restoreOf, 'export'],
  ])('is saved by a %s, and stays until --forget', async (_, taskOf, failing) => {
    const { machine, keeper } = await running();
    const saved = () => machine.backups.filter((name) => name.includes('rollback'));
    machine.rollbacks.push(rollback);
    machine.failing.add(failing);
    const { room } = await runTask(keeper, taskOf(machine));
    expect(machine.stored.has(SECRET)).toBe(failing !== '');
    expect(saved()).toContainEqual(expect.stringContaining(LINK.id));
    await runTask(keeper, { kind: 'forget', room });
    expect([saved(), [...machine.stored]]).toEqual([[], [OTHER_SECRET]]);
  });

  test('blocks a release and is reported by a restore if it cannot be saved', async () => {
    const machine = machineWithRooms();
    const keeper = machine.start();
    machine.failing.add('rollbacks');
    await expect(runTask(keeper, RELEASE)).rejects.toThrow('rollbacks has failed');
    expect(machine.stored.has(SECRET)).toBe(true);
    expect((await runTask(keeper, restoreOf(machine))).message).toContain('A rollback could not be saved');
  });
});

test('a command rejects a file in a legacy encoding, and leaves it unchanged', async () => {
  const machine = new FakeMachine('');
  const comment = Buffer.from(`# Büro \x80, paused: ${OTHER_URL}\n`, 'latin1');
  writeFileSync(machine.linksFile, comment);
  await expect(runTask(machine.start(), { kind: 'add', link: LINK.url })).rejects.toThrow(
    `${machine.linksFile}: its encoding is not supported`,
  );
  expect(readFileSync(machine.linksFile)).toEqual(comment);
});

test('repeating a step leaves the file unchanged', async () => {
  const machine = machineWithRooms();
  const { file } = machine.start().deps;
  await file.retire(LINK.id, { note: 'Gone' });
  const once = machine.links;
  await file.retire(LINK.id, { note: 'Gone' });
  expect(machine.links).toBe(once);
});

test('a repeated --forget deletes the replica once the site is reachable again', async () => {
  const machine = machineWithRooms();
  machine.isSiteDown = true;
  const keeper = machine.start();
  await expect(runTask(keeper, FORGET)).rejects.toThrow('still has a copy');
  machine.isSiteDown = false;
  expect(await runTask(keeper, FORGET)).toMatchObject({ state: 'forgotten' });
  expect(machine.stored.has(SECRET)).toBe(false);
});

test('--forget during a site outage deletes the room later, unless it is added again', async () => {
  const machine = machineWithRooms();
  machine.isSiteDown = true;
  const keeper = machine.start();
  for (const room of [LINK.id, OTHER_ID])
    await expect(runTask(keeper, { kind: 'forget', room })).rejects.toThrow('still has a copy');
  await runTask(keeper, { kind: 'add', link: OTHER_URL });
  machine.isSiteDown = false;
  const next = machine.run();
  await eventually(async () =>
    expect([await statesOf(next), [...machine.stored]]).toEqual([['ready'], [OTHER_SECRET]]),
  );
});

describe.each([
  ['release', () => RELEASE, true],
  ['release, whose member then closes,', () => RELEASE, false],
  ['forget', () => FORGET, true],
  ['restore', restoreOf, true],
])('a %s that is killed', (name, taskOf, staysHosted) => {
  test('at any step is either complete or fully undone after the next start', async () => {
    const outcomes = new Set<boolean>();
    for (let step = 1; step < 100; step += 1) {
      const machine = machineWithRooms();
      const before = machine.links;
      const killed = new Promise<true>((resolve) => (machine.onKilled = () => resolve(true)));
      machine.killAt = step;
      if ((await Promise.race([killed, runTask(machine.start(), taskOf(machine))])) !== true) break;
      if (!staysHosted) machine.hosted.clear();
      const keeper = machine.run();
      await eventually(async () => {
        expect(await keeper.deps.journal.rooms()).toEqual([]);
        expect(await statesOf(keeper)).toEqual(secretsIn(machine.links).map(() => 'ready'));
      });
      const hasHappened = machine.links !== before;
      const listed = secretsIn(machine.links);
      expect([...machine.stored].sort()).toEqual(listed.toSorted());
      expect(listed).toHaveLength(hasHappened && name !== 'restore' ? 1 : 2);
      expect([listed.includes(SECRET), machine.left.has(SECRET)]).toEqual([
        !hasHappened,
        hasHappened && name.startsWith('release'),
      ]);
      outcomes.add(hasHappened);
    }
    expect(outcomes.size).toBe(2);
  }, 120_000);
});

test('a backup waits for a room that is about to become ready', async () => {
  const machine = machineWithRooms();
  let polls = 0;
  Object.defineProperty(machine, 'diagnosis', {
    get: () => {
      polls += 1;
      return polls > 3 ? {} : { phase: 'no-quorum', advice: 'wait', message: 'An election is running.' };
    },
  });
  const keeper = machine.start();
  const depsOf = keeper.deps.depsOf.bind(keeper.deps);
  vi.spyOn(keeper.deps, 'depsOf').mockImplementation((link) => ({ ...depsOf(link), timeoutMs: 3_600_000 }));
  const { message } = await runTask(keeper, { kind: 'backup-now', room: LINK.id });
  expect(message).toMatch(/^Room \w+ was backed up to .*Z-manual/);
});
