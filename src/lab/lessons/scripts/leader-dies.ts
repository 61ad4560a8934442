import type { LessonRun } from '../run.ts';
import { isFollowing, leaderIn, type Scene } from '../scene.ts';
import * as text from '../../texts/lessons/leader-dies.ts';

interface Election {
  readonly name: string;
  readonly term: number;
  /** The other members that voted for the new leader. */
  readonly voters: readonly string[];
}

export async function leaderDies(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { self, followers, leader: first } = stage.cast;
  // Do not crash this tab's own node, because the lesson needs it for writing.
  if (first === self) await stage.handOver(followers[0]);
  const { leader: victim } = stage.cast;
  const handed = first === self ? text.handedOver(self) : '';
  await ask(run, victim, handed);
  const { index } = await run.step({
    tell: text.isEnough,
    button: text.write,
    play: () => stage.store(self, 'x', '1'),
    seen: (written) => text.written(written.index, written.held),
    thenShows: (written) => ({ entries: [written.index] }),
  });
  await run.step({
    tell: text.missed(victim),
    button: text.restart(victim),
    play: async () => {
      await stage.bringBack(victim);
      return stage.untilAt(
        victim,
        text.toHave(victim, index),
        (actor) => isFollowing(actor) && actor.log.commitIndex >= index && actor,
      );
    },
    seen: ({ leader }) => text.caughtUp(victim, leader, index),
    thenShows: () => ({ entries: [index] }),
  });
}

async function ask(run: LessonRun, victim: string, handed: string): Promise<void> {
  const { stage } = run;
  const { term } = stage.cast;
  await run.ask<Election & { readonly ms: number }>({
    ask: text.whatHappens(victim, handed),
    options: [
      { label: text.nobodyWrites, no: text.butLeaderAgain },
      { label: text.anotherLeads },
      { label: text.allWait(victim), no: text.butTimers },
    ],
    play: async () => {
      const begun = stage.clock.now();
      await stage.takeDown(victim, 'crash');
      const election = await stage.until(text.anotherLeader, (scene) => {
        const found = electionIn(scene, victim, term);
        return found !== null && found.voters.length > 0 ? found : null;
      });
      return { ...election, ms: stage.clock.now() - begun };
    },
    judge: (election) => ({
      right: 1,
      seen: text.elected(victim, election),
    }),
    thenShows: () => ({ votes: true }),
  });
}

function electionIn(scene: Scene, victim: string, before: number): Election | null {
  const leader = leaderIn(scene);
  if (leader === null || leader.name === victim || leader.term <= before) return null;
  const { name, term } = leader;
  const voters = scene.actors
    .filter((actor) => actor.name !== name && actor.term === term && actor.votedFor === name)
    .map((actor) => actor.name);
  return { name, term, voters };
}
