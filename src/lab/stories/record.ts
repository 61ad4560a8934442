import { SteeredRun } from '../../sim/steered/steered-run.ts';
import { flightsOf, type Transit } from '../playback/flights.ts';
import type { Clip } from '../playback/show.ts';
import { WorldView } from '../simulated/world-view.ts';
import type { Picture } from '../model/view.ts';
import { DISK_MS, type StoryCluster, type StoryStep, type Story } from './story.ts';

/** The virtual time between two frames. */
const FRAME_MS = 25;
const APPEND_BYTES = 4096;
/** The slow-motion factor, at which a message takes half a second. */
const SLOWNESS = 5;
/** Time to start reading the sentence before the animation begins. */
const LEAD_MS = 1200;

export interface Frame {
  /** Milliseconds since the epoch, by the simulated clock. */
  readonly at: number;
  readonly picture: Picture;
  readonly transits: readonly Transit[];
}

/** The recording of one story step, with the rule either on or off. */
export interface Take {
  /** Oldest first. */
  readonly frames: readonly [Frame, ...Frame[]];
  /** The checker's verdict on the client's calls up to the end of the step. */
  readonly isLinearizable: boolean;
  /** The first invariant that the run has violated. */
  readonly violated: string | null;
}

/** Simulates the story, and returns a recording of each step. `mutant` names the rule to disable, if any. */
export async function record(story: Story, mutant: string | null): Promise<Take[]> {
  const takes: Take[] = [];
  let stage = new Stage(story[0].from, mutant);
  for (const step of story) {
    if (step.from !== undefined && step !== story[0]) {
      // A simulation cannot be cloned, so to branch from an earlier step, replay the steps leading up to it.
      const { cluster, steps } = pathTo(story, step);
      stage = new Stage(cluster, mutant);
      for (const earlier of steps) await stage.play(earlier);
    }
    takes.push(await stage.play(step));
  }
  return takes;
}

/** `sides` has the takes of each run, which are shown side by side. */
export function clipsOf(story: Story, sides: readonly (readonly Take[])[]): Clip[] {
  return story.map(({ words: { tell, on = '', off = '' }, cues }, step) => {
    const lastsMs = cues.reduce<number>((sum, cue) => sum + (typeof cue === 'number' ? cue : 0), 0);
    const takes = sides.flatMap((side) => side[step] ?? []);
    const framesAt = (share: number) =>
      takes.map(({ frames }) => {
        const at = share < 1 ? frames[0].at + share * lastsMs : Infinity;
        const { picture, transits } = frames.findLast((frame) => frame.at <= at) ?? frames[0];
        return { picture, flights: flightsOf(transits, at) };
      });
    return { sentence: tell, captions: on + off, leadMs: LEAD_MS, movesMs: SLOWNESS * lastsMs, framesAt };
  });
}

/** The cluster of a step, and the steps that have run on it before. */
function pathTo(story: Story, step: StoryStep): { cluster: StoryCluster; steps: StoryStep[] } {
  const from = step.from ?? story[story.indexOf(step) - 1] ?? story[0].from;
  if ('nodes' in from) return { cluster: from, steps: [] };
  const { cluster, steps } = pathTo(story, from);
  return { cluster, steps: [...steps, from] };
}

class Stage {
  readonly #run: SteeredRun;
  readonly #view: WorldView;

  constructor({ nodes, learners = 0, hasSingleAppends }: StoryCluster, mutant: string | null) {
    this.#run = new SteeredRun({
      kind: 'plain',
      name: 'story',
      seed: 1,
      nodes,
      learners,
      diskMs: DISK_MS,
      appendBytes: hasSingleAppends ? 1 : APPEND_BYTES,
      mutant,
    });
    this.#view = new WorldView(this.#run);
  }

  async play({ cues }: StoryStep): Promise<Take> {
    const run = this.#run;
    await run.advance({ ms: run.position[1] });
    const frames: [Frame, ...Frame[]] = [this.#frame()];
    for (const cue of cues) {
      if (typeof cue !== 'number') {
        await cue(run);
        continue;
      }
      const endMs = run.position[1] + cue;
      for (let ms = run.position[1]; ms < endMs; ms += FRAME_MS) {
        await run.advance({ ms: Math.min(endMs, ms + FRAME_MS) });
        frames.push(this.#frame());
      }
    }
    const isLinearizable = run.calls.verdict(() => true).verdict === 'linearizable';
    return { frames, isLinearizable, violated: run.violation?.invariant ?? null };
  }

  #frame(): Frame {
    const view = this.#view;
    view.catchUp();
    return { at: this.#run.now(), picture: view.picture(), transits: view.transits() };
  }
}
