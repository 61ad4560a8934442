import { toBase64Url } from '../../../shared/base/base64url.ts';
import { Inconclusive } from '../../../harness/cluster/script-driver.ts';
import type { LessonRun } from '../run.ts';
import {
  actorIn,
  heldBetween,
  isFollowing,
  leaderIn,
  termAt,
  uncommitted,
  type SceneMember,
  type Scene,
} from '../scene.ts';
import type { LessonStage } from '../stage.ts';
import * as actions from '../../texts/actions.ts';
import * as text from '../../texts/lessons/figure-8.ts';

/** How long the client of the isolated leader waits for its answer. */
const ALONE_MS = 1000;
/** How many reports of the leader must show that nothing has changed. */
const STILL_TOLD = 6;

/** The members that play S1, S2 and S5 in the paper's figure, and the entry that S1 writes while isolated. */
interface Plot {
  readonly s1: string;
  readonly s2: string;
  readonly s5: string;
  /** The index and the term of the entry. */
  readonly index: number;
  readonly term: number;
  /** The term of the other entry at the same index, in the log of S5. */
  readonly otherTerm: number;
}

/**
 * §5.4.2, with three servers instead of five. Fault rules drop or hold real messages by type to reproduce the figure.
 * One entry is so large that the next one must be sent in a separate message.
 */
export async function figure8(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { self } = stage.cast;
  // Make this tab the leader, because the large write must be local: it does not fit into a message between pages.
  await stage.handOver(self);
  const { index, term } = await writeAlone(run);
  const plot = await electAnother(run, index, term);
  const { s5 } = plot;
  const leader = await comeBack(run, plot);
  await ask(run, plot);
  await letThrough(run, plot, leader.term);
  await run.step({
    tell: text.cannotLead(s5, index, plot.otherTerm, leader.term),
    shows: { entries: [index] },
    button: actions.heal,
    play: async () => {
      await stage.clear();
      return stage.untilAt(
        s5,
        text.toFollow(s5),
        (actor) =>
          isFollowing(actor) && termAt(actor.log, index) === term && actor.log.commitIndex >= index && actor,
      );
    },
    seen: ({ leader: now }) => text.follows(s5, now, index, term),
    thenShows: () => ({ entries: [index] }),
  });
}

/** Figure 8 (a). */
async function writeAlone(run: LessonRun): Promise<{ index: number; term: number }> {
  const { stage } = run;
  const { self: s1, term } = stage.cast;
  return run.step({
    tell: text.cutOff(s1, term),
    button: text.cutOffAndWrite(s1),
    play: async () => {
      // Appends are still dropped afterwards, so the next leader's first entry is not replicated either.
      const result = await stage.writeAlone(s1, 'x', [...padding(stage), '1'], ALONE_MS);
      if (result.outcome !== 'unknown') throw new Inconclusive(text.wasAnswered(result.outcome, s1));
      return stage.until(text.entryAlone(s1), (scene) => {
        const actor = actorIn(scene, s1);
        const index = actor === null ? null : uncommitted(actor);
        return index !== null && termAtEnd(scene, s1, index) === term ? { index, term } : null;
      });
    },
    seen: ({ index }) => text.partA(index, term, s1),
    thenShows: ({ index }) => ({ entries: [index] }),
  });
}

/** Filler values that the same entry overwrites. They push it over the append size limit, so that it is sent alone. */
function padding({ limits }: LessonStage): string[] {
  const { appendBytes, valueBytes, transactionInstructions } = limits;
  const count = Math.floor(appendBytes / valueBytes) + 1;
  if (count >= transactionInstructions) throw new Inconclusive(text.tooSmall);
  const value = noise(valueBytes);
  return Array.from({ length: count }, () => value);
}

/** Random letters that resist compression. Their repetitions are too far apart for the compressor to find. */
function noise(length: number): string {
  const letters = toBase64Url(crypto.getRandomValues(new Uint8Array(48 * 1024)));
  return letters.repeat(Math.ceil(length / letters.length)).slice(0, length);
}

/** Figure 8 (b). */
async function electAnother(run: LessonRun, index: number, term: number): Promise<Plot> {
  const { stage } = run;
  const { self: s1, followers } = stage.cast;
  const [one, other] = followers;
  return run.step({
    tell: text.electAnother(one, other, s1),
    button: text.letThemElect,
    play: async () =>
      stage.until(text.otherLeader(one, other, index), (scene) => {
        const leader = leaderIn(scene);
        if (leader === null || leader.name === s1 || leader.term <= term) return null;
        const s5 = leader.name;
        const s2 = s5 === one ? other : one;
        if (termAt(leader.log, index) !== leader.term || termAtEnd(scene, s2, index - 1) === null)
          return null;
        return { s1, s2, s5, index, term, otherTerm: leader.term };
      }),
    seen: ({ s5, s2, otherTerm }) => text.partB(s5, s2, index, otherTerm),
    thenShows: () => ({ entries: [index] }),
  });
}

/** Figure 8 (c). */
async function comeBack(run: LessonRun, { s1, s2, s5, index, term, otherTerm }: Plot): Promise<SceneMember> {
  const { stage } = run;
  const answers = { from: s2, to: s1, messages: ['appendResponse'] };
  return run.step({
    tell: text.comeBack(s1, s2, s5, index),
    shows: { votes: true, entries: [index] },
    button: text.bringBack(s1),
    play: async () => {
      await stage.isolate(s5);
      const heldBefore = heldBetween(stage.scene, s2, s1);
      await stage.disturb('answers', 'hold', answers);
      await stage.clear('appends');
      await stage.rejoin(s1);
      await stage.untilAt(s1, text.toLeadAgain(s1), (now) => now.role === 'leader' && now.term > otherTerm);
      // The leader first sends its newest entry, which S2 rejects because it lacks the previous one. Deliver only that
      // response.
      await stage.until(text.answerOf(s2), (scene) => heldBetween(scene, s2, s1) > heldBefore);
      await stage.disturb('later-answers', 'hold', answers);
      await stage.clear('answers');
      await stage.until(text.entryAt(index, s2), (scene) => termAtEnd(scene, s2, index) === term);
      await stage.disturb('first-entry', 'drop', { from: s1, to: s2, messages: ['appendRequest'] });
      await stage.clear('later-answers');
      return stage.untilAt(s1, text.toHear(s1, s2), (actor) => {
        const match = actor.progress.find(({ name }) => name === s2)?.matchIndex;
        return actor.role === 'leader' && match === index && actor;
      });
    },
    seen: (leader) => text.partC(s1, leader.term, s2, index, term),
    thenShows: () => ({ entries: [index] }),
  });
}

async function ask(run: LessonRun, plot: Plot): Promise<void> {
  const { stage } = run;
  const { s1, s5, index } = plot;
  await run.ask<number>({
    ask: text.isCommitted(index),
    shows: { entries: [index] },
    options: [
      {
        label: text.yes,
        no: text.butOlderTerm(s1, s5, index),
        shows: { entries: [index] },
      },
      { label: text.no },
    ],
    play: async () => {
      const told = new Set<number>();
      return stage.untilAt(s1, text.toCommitOrLeave(s1), ({ at, log: { commitIndex } }) => {
        told.add(at);
        return commitIndex >= index || told.size > STILL_TOLD ? commitIndex : null;
      });
    },
    judge: (commitIndex) => ({
      right: commitIndex >= index ? 0 : 1,
      seen: commitIndex >= index ? text.committed(s1, commitIndex) : text.partD(plot, commitIndex),
    }),
    thenShows: (commitIndex) => ({ entries: [commitIndex, index] }),
  });
}

/** Figure 8 (e). */
async function letThrough(run: LessonRun, { s1, s2, index }: Plot, now: number): Promise<void> {
  const { stage } = run;
  await run.step({
    tell: text.ownTerm(s1, s2, index + 1, now),
    shows: { entries: [index + 1] },
    button: text.letThrough(index + 1),
    play: async () => {
      await stage.clear('first-entry');
      return stage.untilAt(s1, text.toCommit(s1), ({ log }) => log.commitIndex > index && log.commitIndex);
    },
    seen: (commitIndex) => text.partE(s1, s2, commitIndex),
    thenShows: (commitIndex) => ({ entries: [commitIndex] }),
  });
}

/** The term of the last entry, if its index is `index`; else null. */
function termAtEnd(scene: Scene, name: string, index: number): number | null {
  const log = actorIn(scene, name)?.log;
  return log?.last === index ? termAt(log, index) : null;
}
