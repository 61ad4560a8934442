import type { WriteResult } from '../../model/api.ts';
import { Inconclusive } from '../../../harness/cluster/script-driver.ts';
import type { LessonRun } from '../run.ts';
import { isFollowing, leaderIn, type SceneMember } from '../scene.ts';
import { expectOk } from '../stage.ts';
import { shownOutcome } from '../../texts/lessons.ts';
import * as actions from '../../texts/actions.ts';
import * as algorithms from '../../texts/model.ts';
import * as text from '../../texts/lessons/raft-and-abd.ts';

const KEY = 'x';
const ALONE_MS = 1500;
/** Two durations that differ by less than this are treated as equal, because users would not notice. */
const SAME_MS = 100;

interface Both {
  readonly raft: WriteResult & { readonly ms: number };
  readonly abd: WriteResult & { readonly ms: number };
}

interface Race extends Both {
  readonly elected: SceneMember;
}

export async function raftAndAbd(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { self, leader, followers } = stage.cast;
  const writer = self === leader ? followers[0] : self;
  const mate = followers.find((name) => name !== writer) ?? '';
  await run.step({
    tell: text.noLeader(writer),
    button: text.writeWithBoth,
    play: () => writeWithBoth(run, writer),
    seen: ({ raft, abd }) => text.took(raft.ms, abd.ms),
  });
  await ask(run, writer, mate);
  await run.step({
    tell: text.stillCutOff(leader),
    button: text.writeAt(leader),
    play: async () => {
      const both = await together(run, leader, '3', ALONE_MS);
      if (both.raft.outcome === 'ok' || both.abd.outcome === 'ok')
        throw new Inconclusive(text.couldWrite(leader));
      return both;
    },
    seen: ({ raft, abd }) => text.neither(shownOutcome(raft), shownOutcome(abd)),
  });
  await run.step({
    tell: text.noLog,
    button: actions.heal,
    play: async () => {
      await stage.clear();
      return stage.untilAt(leader, text.toFollow(leader), (actor) => isFollowing(actor) && actor);
    },
    seen: ({ leader: now, term }) => text.follows(leader, now, term),
  });
}

async function ask(run: LessonRun, writer: string, mate: string): Promise<void> {
  const { stage } = run;
  const { leader, term: before } = stage.cast;
  await run.ask<Race>({
    ask: text.whichFirst(leader, writer),
    options: [
      { label: algorithms.raft, no: text.butNeedsLeader(leader) },
      { label: algorithms.abd },
      { label: text.bothAtOnce, no: text.butOneWaits },
    ],
    play: async () => {
      await stage.isolate(leader);
      const both = await together(run, writer, '2');
      expectOk(both.raft, text.writeWithRaft);
      expectOk(both.abd, text.writeWithAbd);
      const elected = await stage.until(text.newLeader, (scene) => {
        const now = leaderIn(scene);
        return now !== null && now.term > before ? now : null;
      });
      return { ...both, elected };
    },
    judge: ({ raft, abd, elected }) => ({
      right: Math.abs(raft.ms - abd.ms) < SAME_MS ? 2 : raft.ms < abd.ms ? 0 : 1,
      seen: text.whyLonger(raft.ms, abd.ms, writer, mate, elected),
    }),
  });
}

/** Writes with one algorithm after the other, so that neither has to wait for the other. */
async function writeWithBoth({ stage }: LessonRun, at: string): Promise<Both> {
  const raft = await stage.put(at, KEY, '1');
  const abd = await stage.putRegister(at, KEY, '1');
  expectOk(raft, text.writeWithRaft);
  expectOk(abd, text.writeWithAbd);
  return { raft, abd };
}

async function together({ stage }: LessonRun, at: string, value: string, timeoutMs?: number): Promise<Both> {
  const [raft, abd] = await Promise.all([
    stage.put(at, KEY, value, timeoutMs),
    stage.putRegister(at, KEY, value, timeoutMs),
  ]);
  return { raft, abd };
}
