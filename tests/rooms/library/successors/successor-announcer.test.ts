import { describe, expect, test } from 'vitest';
import type { Fingerprint } from '../../../../src/rooms/library/contract/fingerprint.ts';
import { Forks } from '../../../../src/rooms/library/successors/forks.ts';
import { Lineage } from '../../../../src/rooms/library/successors/lineage.ts';
import { SuccessorAnnouncer } from '../../../../src/rooms/library/successors/successor-announcer.ts';
import { NodeGone } from '../../../../src/tab/supervisor/operation-calls.ts';
import { BASE, fakeRun, fingerprintOf, NEXT, OLD, OWN, TWIN } from './support.ts';

const IDLE = fingerprintOf(OWN, 5);
const WRITTEN = fingerprintOf('written', 20);
const FROM = { secret: OWN, generation: 0, fingerprint: IDLE };

function announcing() {
  const tab = fakeRun();
  const { clock, lineage } = tab;
  const forks = new Forks(tab.deps);
  const announcer = new SuccessorAnnouncer(tab.visits);
  const update = (current = forks) => {
    announcer.update({ lineage, forks: current });
    return clock.pass();
  };
  const greet = async (room: string, page = 'page') => {
    const mesh = tab.meshIn(room);
    mesh.pages.set(page, {});
    mesh.onGreeted(page);
    await clock.pass();
    return mesh.sentTo(page)[0];
  };
  return { ...tab, forks, announcer, update, greet };
}

test('a predecessor’s tabs are told of a live successor', async () => {
  const { lineage, update, greet } = announcing();
  lineage.setPredecessor(OLD, BASE);
  await update();
  expect(await greet(OLD)).toEqual({ type: 'successor', ...FROM, base: BASE, isLive: true });
});

test('an announcement includes the base that release 0.5.0 stored', async () => {
  const { platform, lineage, update, greet } = announcing();
  lineage.setPredecessor(OLD, null);
  new Lineage(platform, 'old').setSuccessor({ secret: OWN, base: BASE });
  await update();
  expect(await greet(OLD)).toMatchObject({ base: BASE });
});

test('a node that is gone announces nothing', async () => {
  const { run, lineage, update, greet } = announcing();
  lineage.setPredecessor(OLD, BASE);
  run.node.fingerprint.mockRejectedValue(new NodeGone());
  await update();
  expect(await greet(OLD)).toBeUndefined();
});

test('the other side of a fork is told of it until the report ends', async () => {
  const { lineage, update, greet, visitedRooms } = announcing();
  lineage.setTwin(TWIN);
  lineage.reportFork('started-anew');
  await update();
  expect(await greet(TWIN)).toEqual({ type: 'fork', isOver: false, twin: null, from: FROM });
  lineage.endFork();
  await update();
  expect(visitedRooms()).toEqual([]);
});

test('only another cluster’s live announcement reveals a twin, until its page leaves', async () => {
  const { lineage, forks, update, meshIn, onChange } = announcing();
  lineage.setPredecessor(OLD, BASE);
  await update();
  const mesh = meshIn(OLD);
  for (const secret of [OWN, NEXT, TWIN]) {
    mesh.pages.set(secret, {});
    mesh.onMessage(secret, { type: 'successor', secret, isLive: secret !== NEXT });
  }
  expect(forks.sides.all).toMatchObject([{ secret: TWIN }]);
  mesh.pages.clear();
  mesh.onChange();
  expect(forks.sides.all).toEqual([]);
  expect(onChange).toHaveBeenCalledTimes(2);
});

describe('with many ancestors', () => {
  async function probing() {
    const tab = announcing();
    tab.ancestors.push(...Array.from('abcdefghijklmn', (secret) => ({ secret, base: null })));
    await tab.update();
    await tab.update();
    return { ...tab, rooms: () => tab.visitedRooms().join('') };
  }

  test('a tab stays in the oldest room, and visits the others for a minute in groups of six', async () => {
    const { clock, rooms } = await probing();
    for (const expected of ['anmlkji', 'ahgfedc', 'ab', 'a']) {
      expect(rooms()).toBe(expected);
      await clock.pass(60_000);
    }
    expect(clock.pendingTimers).toBe(0);
  });

  test('a restarted node repeats all visits', async () => {
    const { clock, deps, rooms, update, meshIn } = await probing();
    await clock.pass(90_000);
    const oldest = meshIn('a');
    await update(new Forks(deps));
    expect(oldest.isClosed).toBe(true);
    await clock.pass(59_999);
    expect(rooms()).toBe('anmlkji');
    await clock.pass(1);
    expect(rooms()).toBe('ahgfedc');
  });
});

describe('during a fork', () => {
  async function forked(other = fingerprintOf('other', 30)) {
    const tab = announcing();
    const side = { secret: TWIN, base: null, generation: 1, isSuccessor: false, fingerprint: other };
    tab.forks.sides.add('announcer', side, () => true);
    await tab.update();
    await tab.greet(TWIN);
    const write = async (fingerprint: Fingerprint) => {
      tab.run.node.fingerprint.mockResolvedValue(fingerprint);
      tab.forks.onChange();
      await tab.forks.fingerprint.refresh();
      await tab.update();
    };
    return { ...tab, write };
  }

  test('a write that changes the ranking starts a visit, which overlaps the former by 20 seconds', async () => {
    const { clock, write, visitedRooms } = await forked();
    await write(WRITTEN);
    await clock.pass(19_999);
    expect(visitedRooms()).toEqual([TWIN, TWIN]);
    await clock.pass(1);
    expect(visitedRooms()).toEqual([TWIN]);
  });

  test('a fingerprint that is pending or ranks the same starts no visit', async () => {
    const { write, update, meshes } = await forked();
    await update();
    await write(fingerprintOf('similar', 6));
    expect(meshes).toHaveLength(1);
  });

  test('no visit starts for a page that has left', async () => {
    const { write, meshIn, meshes } = await forked();
    meshIn(TWIN).pages.clear();
    await write(WRITTEN);
    expect(meshes).toHaveLength(1);
  });

  test.each(['page', 'another page'])(
    'a later greeting to "%s" does not hide an outdated one',
    async (page) => {
      const { run, write, greet, meshes } = await forked();
      run.node.fingerprint.mockResolvedValue(WRITTEN);
      await greet(TWIN, page);
      await write(WRITTEN);
      expect(meshes).toHaveLength(2);
    },
  );

  test('a second change waits until the former visit has closed', async () => {
    const { clock, write, greet, meshes } = await forked();
    await write(WRITTEN);
    await greet(TWIN);
    await write(IDLE);
    expect(meshes).toHaveLength(2);
    await clock.pass(20_000);
    expect(meshes).toHaveLength(3);
  });

  test('a tab that stops announcing leaves no visit or timer', async () => {
    const { clock, announcer, forks, write, visitedRooms } = await forked();
    await clock.pass(20_000);
    await write(WRITTEN);
    announcer.update(null);
    forks.close();
    expect(visitedRooms()).toEqual([]);
    expect(clock.pendingTimers).toBe(0);
  });
});
