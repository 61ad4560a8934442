import type { WriteResult } from '../../model/api.ts';
import { Inconclusive } from '../../../harness/cluster/script-driver.ts';
import type { LessonRun } from '../run.ts';
import { actorIn, holders, isFollowing, termAt, uncommitted, type Scene } from '../scene.ts';
import { expectOk } from '../stage.ts';
import { shownOutcome } from '../../texts/lessons.ts';
import * as actions from '../../texts/actions.ts';
import * as text from '../../texts/lessons/two-leaders.ts';

/** How long the client of the old leader waits for its answer. */
const ALONE_MS = 1500;

interface Leader {
  readonly name: string;
  readonly term: number;
}

/** The results of the two writes. */
interface Writes {
  /** The write at the old leader. */
  readonly alone: WriteResult;
  readonly index: number;
  /** The members that have the old leader's entry. */
  readonly held: readonly string[];
  /** The write at the new leader. */
  readonly won: { readonly index: number; readonly term: number; readonly held: readonly string[] };
}

export async function twoLeaders(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { leader: name, term, followers } = stage.cast;
  const old = { name, term };
  const young = await split(run, old);
  const { index } = await ask(run, old, young);
  await run.step({
    tell: text.whatBecomes(name, index),
    shows: { entries: [index] },
    button: actions.heal,
    play: async () => {
      await stage.clear();
      return stage.untilAt(name, text.toFollow(name), (actor) => {
        if (!isFollowing(actor) || actor.term < young.term) return null;
        const now = termAt(actor.log, index);
        return now !== null && now !== term && actor.log.commitIndex >= index ? { ...actor, now } : null;
      });
    },
    seen: (actor) => text.replaced(name, actor, { index, term }, followers),
    thenShows: () => ({ entries: [index] }),
  });
}

async function split(run: LessonRun, old: Leader): Promise<Leader> {
  const { stage } = run;
  const [one, other] = stage.cast.followers;
  return run.step({
    tell: text.split(old.name, old.term, one, other),
    button: text.splitNetwork,
    play: async () => {
      await stage.isolate(old.name);
      await stage.campaign(one);
      const young = await stage.until(text.anotherLeader, (scene) => leaderAfter(scene, old.term));
      await standStill(run, old);
      return young;
    },
    seen: (young) => text.twoLeaders(old, young),
  });
}

function leaderAfter({ actors }: Scene, before: number): Leader | null {
  const leader = actors.find(({ role, term }) => role === 'leader' && term > before);
  return leader === undefined ? null : { name: leader.name, term: leader.term };
}

/** Pauses the old leader after a new one is elected, and checks that it still considers itself the leader. */
async function standStill({ stage }: LessonRun, old: Leader): Promise<void> {
  await stage.takeDown(old.name, 'pause');
  const { now } = stage.scene;
  const actor = await stage.untilAt(
    old.name,
    text.toPause(old.name),
    (told) => told.state === 'paused' && told.at > now && told,
  );
  if (actor.role !== 'leader' || actor.term !== old.term) throw new Inconclusive(text.gaveUp(old.name));
}

async function ask(run: LessonRun, old: Leader, young: Leader): Promise<Writes> {
  const [one, other] = run.stage.cast.followers;
  return run.ask<Writes>({
    ask: text.whichCounts,
    options: [
      {
        label: text.thatOf(old.name),
        no: text.butReachesNone(old.name, one, other),
      },
      {
        label: text.thatOf(young.name),
      },
      {
        label: text.both,
        no: text.butInCommon,
      },
      {
        label: text.neither,
        no: text.butMajority(one, other),
      },
    ],
    play: () => writeAtBoth(run, old, young),
    judge: ({ alone, index, held, won }) => ({
      right: alone.outcome === 'ok' ? 2 : 1,
      seen: text.youngCounts(won.held, young.name, old.name, index, held.length, shownOutcome(alone)),
    }),
    thenShows: ({ index }) => ({ entries: [index] }),
  });
}

async function writeAtBoth({ stage }: LessonRun, old: Leader, young: Leader): Promise<Writes> {
  await stage.bringBack(old.name);
  const [alone, other] = await Promise.all([
    stage.put(old.name, 'x', '1', ALONE_MS),
    stage.put(young.name, 'x', '2'),
  ]);
  const { index: wonAt, term } = expectOk(other, text.writeAt(young.name));
  return stage.until(text.bothEntries, (scene) => {
    const actor = actorIn(scene, old.name);
    const index = actor === null ? null : uncommitted(actor);
    const wonBy = holders(scene, wonAt, term);
    if (index === null || wonBy.length < 2) return null;
    const held = holders(scene, index, old.term);
    return held.includes(old.name) ? { alone, index, held, won: { index: wonAt, term, held: wonBy } } : null;
  });
}
