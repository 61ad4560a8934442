import type { ReadResult } from '../../model/api.ts';
import type { LessonRun } from '../run.ts';
import { actorIn } from '../scene.ts';
import { expectOk } from '../stage.ts';
import { shownRead } from '../../texts/lessons.ts';
import * as text from '../../texts/lessons/stale-read.ts';

const KEY = 'colour';
/** A pause that is long enough for the user to see that one of the reads is blocked. */
const WAIT_MS = 1000;

type Read = ReadResult & { readonly ms: number };

interface Reads {
  readonly local: Read;
  readonly linearizable: Read;
}

export async function staleRead(run: LessonRun): Promise<void> {
  const { stage } = run;
  const { self, leader, followers } = stage.cast;
  // Prefer this tab's own member, because the reader can see its replica in the Data section.
  const behind = self === leader ? followers[0] : self;
  await run.step({
    tell: text.ownCopies,
    button: text.setBlue,
    play: async () => {
      const { index } = expectOk(await stage.put(leader, KEY, 'blue'), text.theWrite);
      const names = await stage.until(text.allToApply, ({ actors }) =>
        actors.every(({ log }) => log.appliedIndex >= index) ? actors.map(({ name }) => name) : null,
      );
      return { index, names };
    },
    seen: ({ index, names }) => text.applied(names, index),
    thenShows: ({ index }) => ({ entries: [index] }),
  });
  const index = await fallBehind(run, behind);
  await ask(run, behind, index);
}

async function fallBehind(run: LessonRun, behind: string): Promise<number> {
  const { stage } = run;
  const { leader } = stage.cast;
  const { index } = await run.step({
    tell: text.fallsBehind(behind),
    button: text.setGreen,
    play: async () => {
      await stage.disturb('entries', 'drop', {
        from: leader,
        to: behind,
        messages: ['appendRequest', 'snapshotRequest'],
      });
      const { index: green, held } = await stage.store(leader, KEY, 'green');
      return { index: green, held, last: actorIn(stage.scene, behind)?.log.last ?? 0 };
    },
    seen: ({ index: green, held, last }) => text.greenStored(green, held, behind, last),
    thenShows: ({ index: green, last }) => ({ entries: [green, last] }),
  });
  return index;
}

function answerOf(read: Read): { said: string; ms: number } {
  return { said: shownRead(read), ms: read.ms };
}

async function ask(run: LessonRun, behind: string, index: number): Promise<void> {
  const { stage } = run;
  const { leader } = stage.cast;
  const values = ['blue', 'green', null] as const;
  await run.ask<Reads>({
    ask: text.whatSays(behind),
    options: [
      { label: text.blue },
      { label: text.green, no: text.butNotHeard(behind, index), shows: { entries: [index] } },
      { label: text.nothing, no: text.butNeverWaits },
    ],
    play: async () => {
      const linearizable = stage.get(behind, KEY);
      const local = await stage.get(behind, KEY, 'local');
      await stage.rest(WAIT_MS);
      await stage.clear();
      const reads = { local, linearizable: await linearizable };
      for (const read of [reads.local, reads.linearizable]) expectOk(read, text.theRead);
      return reads;
    },
    judge: ({ local, linearizable }) => ({
      right: values.findIndex((value) => value === (local.outcome === 'ok' ? local.value : null)),
      seen: text.twoAnswers(answerOf(local), answerOf(linearizable), leader, behind),
    }),
  });
}
