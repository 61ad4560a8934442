// These tests also notice if the simulator changes in a way that the comparison does not follow.

import { expect, it } from 'vitest';
import { Lines } from '../../../../tools/compare/play/lines.ts';
import type { Reading } from '../../../../tools/compare/play/measures.ts';
import { play } from '../../../../tools/compare/play/play.ts';
import * as release from '../../../../tools/compare/play/release.ts';
import { ROOMS } from '../../../../tools/compare/play/rooms.ts';
import { Stage } from '../../../../tools/compare/play/stage.ts';

/** Returns how long 250 KB take from the leader to each follower. They need about 2 s at 1 Mbit/s. */
async function transferTimes(limit: (stage: Stage) => void): Promise<Record<string, number>> {
  const lines = new Lines(release, 1);
  const seats = ROOMS.three.map((seat) => ({ ...seat, release }));
  const stage = new Stage(lines, release, seats);
  const { time, links } = lines.network;
  await time.run(stage.gather(stage.users));
  await time.advance(3000);
  limit(stage);
  const transfer = async (role: string): Promise<[string, number]> => {
    const end = [...links.connections.values()].find(
      ({ browser, other }) =>
        browser === stage.user(role).browser && other?.browser === stage.creator.browser,
    );
    const since = time.now;
    await new Promise<void>((resolve) => end?.channels.get(0)?.incoming.send(resolve, 250_000));
    return [role, Math.round((time.now - since) / 1000)];
  };
  return Object.fromEntries(await time.run(Promise.all(['writer', 'odd'].map(transfer))));
}

it('a downlink slows only its own browser', async () => {
  const seconds = await transferTimes((stage) => stage.lines.limitDownlink(stage.user('odd').browser, 1));
  expect(seconds).toEqual({ writer: 0, odd: 2 });
});

it('an office’s uplink slows only the traffic that leaves the office', async () => {
  const seconds = await transferTimes((stage) =>
    stage.lines.formOffice([stage.creator.browser, stage.user('writer').browser], 1),
  );
  expect(seconds).toEqual({ writer: 0, odd: 2 });
});

it('a calm room with guests answers every kind of call, and shows no anomaly', async () => {
  const readings = await play({ load: 'light', room: 'guests', condition: 'calm' }, 1, release, release);
  expect([...new Set(readings.map(({ name }) => name))].sort()).toEqual([
    'action',
    'channel value arrives',
    'list turns the page',
    'lock request',
    'note appears',
    'presence appears',
    'presence.set',
    'ready',
    'small write',
    'transaction',
    'vote appears',
    'watch starts',
  ]);
  expect(readings.filter(({ value }) => value > 1000)).toEqual([]);
});

it('a stalled host and its guest are the troubled party', async () => {
  const readings = await play({ load: 'light', room: 'guests', condition: 'stall' }, 1, release, release);
  const partyOf = (who: string): Reading['party'] | undefined =>
    readings.find((reading) => reading.who === who)?.party;
  expect(['odd', 'guest', 'guest, from writer'].map(partyOf)).toEqual(['troubled', 'troubled', 'troubled']);
  expect(['writer, from odd', 'other guest, from guest'].map(partyOf)).toEqual(['observers', 'observers']);
  expect(['other guest', 'leader, from writer'].map(partyOf)).toEqual(['others', 'others']);
});

it('only the seed decides a run, so its result can be cached', async () => {
  const run = (seed: number) =>
    play({ load: 'import', room: 'two', condition: 'reload' }, seed, release, release);
  const first = await run(1);
  expect(await run(2)).not.toEqual(first);
  expect(await run(1)).toEqual(first);
});
