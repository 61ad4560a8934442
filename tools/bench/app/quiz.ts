import { withActions, type ActionScope } from '../../../src/library/actions/index.ts';
import type { Cluster } from '../../../src/library/index.ts';
import { openNewGuest, type Link } from './guests.ts';

const FRAME_MS = 30;
/** The animation ends by itself after this many frames. */
const MAX_FRAMES = 2000;

const actions = {
  /** The baseline. */
  blind(tx: ActionScope<string>, round: number): void {
    tx.put(`answers/${round}/${tx.caller}`, 'B');
  },
  async answer(tx: ActionScope<string>, round: number): Promise<void> {
    for (const key of ['round', 'settings', `players/${tx.caller}`, `answers/${round}/${tx.caller}`])
      await tx.get(key);
    actions.blind(tx, round);
  },
};
const APP = { version: 1, actions };

export type QuizAction = keyof typeof actions;
export type Quiz = ReturnType<typeof createQuiz>;

/** The calls of the benchmark `guest-burst`, for the pages of the member and of the guests. */
export function createQuiz(theCluster: () => Cluster) {
  const pupils: ((action: QuizAction, round: number) => Promise<void>)[] = [];
  let rounds = 0;
  let frames = 0;
  let isBusy = false;

  function draw(): void {
    const end = performance.now() + FRAME_MS;
    while (performance.now() < end);
    frames += 1;
    if (isBusy && frames < MAX_FRAMES) requestAnimationFrame(draw);
  }

  return {
    /** Resolves with the guests' link. */
    host(): Promise<string> {
      withActions(theCluster(), APP);
      return theCluster().invite({ actions: Object.keys(actions) });
    },

    /** Opens further guests, until this page has so many. */
    async gather(link: Link, count: number): Promise<void> {
      while (pupils.length < count) {
        const { run } = withActions(await openNewGuest(link), APP);
        await run('blind', 0);
        pupils.push(run);
      }
    },

    /** All guests call at once. Resolves with the time until the last call has ended. */
    async burst(action: QuizAction): Promise<number> {
      rounds += 1;
      const start = performance.now();
      await Promise.all(pupils.map((run) => run(action, rounds)));
      return performance.now() - start;
    },

    /** A busy page draws slow frames. */
    setBusy(wanted: boolean): void {
      isBusy = wanted;
      frames = 0;
      if (isBusy) requestAnimationFrame(draw);
    },

    frames: () => frames,
  };
}
