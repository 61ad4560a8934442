import type { ReadResult, WriteResult } from '../../model/api.ts';
import { Inconclusive } from '../../../harness/cluster/script-driver.ts';
import type { LessonRun } from '../run.ts';
import { actorIn, holders, isFollowing, leaderIn, termAt, uncommitted } from '../scene.ts';
import { expectOk } from '../stage.ts';
import { shownOutcome, shownRead } from '../../texts/lessons.ts';
import * as text from '../../texts/lessons/lost-write.ts';

const KEPT = 'x';
const LOST = 'y';
/** How long the client of the isolated leader waits for its answer. */
const ALONE_MS = 1500;

interface Alone {
  readonly result: WriteResult;
  readonly index: number;
}

interface After {
  readonly leader: string;
  readonly term: number;
  /** The term of the entry that replaced the second write. */
  readonly there: number;
  readonly first: ReadResult;
  readonly second: ReadResult;
}

export async function lostWrite(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { leader } = stage.cast;
  await run.step({
    tell: text.normalWrite(leader),
    button: text.firstWrite,
    play: () => stage.store(leader, KEPT, '1'),
    seen: ({ index, term, held }) => text.firstStored(index, term, held),
    thenShows: ({ index }) => ({ entries: [index] }),
  });
  const alone = await writeAlone(run);
  await ask(run, alone);
}

async function writeAlone(run: LessonRun): Promise<Alone> {
  const { stage } = run;
  const { leader, term } = stage.cast;
  return run.step({
    tell: text.cutOff(leader),
    button: text.secondWrite(leader),
    play: async () => {
      const result = await stage.writeAlone(leader, LOST, ['2'], ALONE_MS);
      if (result.outcome === 'ok') throw new Inconclusive(text.committedAfterAll);
      await stage.clear('appends');
      return stage.until(text.entryAlone(leader), (scene) => {
        const actor = actorIn(scene, leader);
        const index = actor === null ? null : uncommitted(actor);
        if (index === null) return null;
        const held = holders(scene, index, term);
        return held.length === 1 && held[0] === leader ? { result, index } : null;
      });
    },
    seen: ({ result, index }) => text.secondStored(index, leader, shownOutcome(result)),
    thenShows: ({ index }) => ({ entries: [index] }),
  });
}

async function ask(run: LessonRun, { index }: Alone): Promise<void> {
  const { leader, followers } = run.stage.cast;
  const [one, other] = followers;
  await run.ask<After>({
    ask: text.whichStays(one, other, leader),
    options: [
      {
        label: text.firstOnly,
      },
      {
        label: text.secondOnly,
        no: text.butMajority,
        shows: { votes: true },
      },
      {
        label: text.both,
        no: text.butNeverHeard(one, other),
      },
      {
        label: text.neither,
        no: text.butPromised,
        shows: { votes: true },
      },
    ],
    play: () => comeBack(run, index),
    judge: ({ leader: now, term, there, first, second }) => {
      const [hasFirst, hasSecond] = [first, second].map(
        (read) => read.outcome === 'ok' && read.value !== null,
      );
      const right = hasFirst ? (hasSecond ? 2 : 0) : hasSecond ? 1 : 3;
      return {
        right,
        seen: `${text.reads(shownRead(first), shownRead(second))} ${text.replaced(now, term, leader, index, there)}`,
      };
    },
    thenShows: () => ({ entries: [index] }),
  });
}

async function comeBack({ stage }: LessonRun, index: number): Promise<After> {
  const { leader: old, term: before, self } = stage.cast;
  const elected = await stage.until(text.otherLeader, (scene) => {
    const leader = leaderIn(scene);
    if (leader === null || leader.term <= before) return null;
    const { commitIndex } = leader.log;
    return termAt(leader.log, commitIndex) === leader.term && commitIndex >= index ? leader : null;
  });
  await stage.clear();
  const there = await stage.untilAt(old, text.toFollow(old), (actor) => {
    const follows = isFollowing(actor) && actor.term >= elected.term;
    return follows && actor.log.commitIndex >= index && termAt(actor.log, index);
  });
  const first = await stage.get(self, KEPT);
  const second = await stage.get(self, LOST);
  expectOk(first, text.readFirst);
  expectOk(second, text.readSecond);
  return { leader: elected.name, term: elected.term, there, first, second };
}
