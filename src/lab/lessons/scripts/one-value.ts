import { LESSON_VOTERS } from '../catalog.ts';
import { Inconclusive } from '../../../harness/cluster/script-driver.ts';
import type { LessonRun } from '../run.ts';
import { actorIn, termAt } from '../scene.ts';
import { expectOk, type LessonWrite } from '../stage.ts';
import { shownRead } from '../../texts/lessons.ts';
import * as actions from '../../texts/actions.ts';
import * as text from '../../texts/lessons/one-value.ts';

const KEY = 'colour';

export async function oneValue(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { self, leader, followers } = stage.cast;
  // Pick a follower in another tab to disconnect, so that the user's own tab stays connected.
  const away = self === leader ? followers[1] : followers.find((name) => name !== self);
  if (away === undefined) throw new Error('There is a follower in another tab.');
  await run.step({
    tell: text.threeCopies(leader, [leader, ...followers]),
    button: text.writeBlue,
    play: () => stage.store(leader, KEY, 'blue', LESSON_VOTERS),
    seen: ({ index, held }) => text.blueStored(index, leader, held),
    thenShows: ({ index }) => ({ entries: [index] }),
  });
  await ask(run, away);
  await run.step({
    tell: text.lacksGreen(away),
    button: actions.heal,
    play: async () => {
      const last = actorIn(stage.scene, leader)?.log.last ?? 0;
      await stage.clear();
      return stage.untilAt(away, text.toHaveAll(away), ({ log }) => log.commitIndex >= last && log.last);
    },
    seen: (last) => text.caughtUp(away, last),
    thenShows: (last) => ({ entries: [last] }),
  });
  await run.step({
    tell: text.askEach,
    button: text.readThrice,
    play: () =>
      Promise.all(
        [leader, ...followers].map(async (name) => {
          const read = expectOk(await stage.get(name, KEY), text.readAt(name));
          return text.says(name, shownRead(read));
        }),
      ),
    seen: text.likeOne,
  });
}

async function ask(run: LessonRun, away: string): Promise<void> {
  const { stage } = run;
  const { leader } = stage.cast;
  await run.ask<LessonWrite>({
    ask: text.howMany(away),
    options: [
      { label: text.one, no: text.butGoneWithIt(leader) },
      { label: text.two },
      {
        label: text.three,
        no: text.butConfirmed(away),
      },
    ],
    play: async () => {
      await stage.isolate(away);
      const written = await stage.store(leader, KEY, 'green');
      const log = actorIn(stage.scene, away)?.log;
      if (log === undefined || termAt(log, written.index) !== null)
        throw new Inconclusive(text.notCutOff(away));
      return written;
    },
    judge: ({ held }) => ({
      right: held.length - 1,
      seen: text.majority(held),
    }),
  });
}
