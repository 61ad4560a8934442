import { linkOf, scriptIn } from '../../sim/steered/link.ts';
import type { SimulatedController } from './controller.ts';
import * as text from '../texts/simulated.ts';

/** The state of a run that survives a reload. Scripts are stored as links, so a later release validates them too. */
export interface KeptRun {
  readonly present: string;
  /** The script up to the furthest position reached, which is past `present` after a rewind. It has no state hash. */
  readonly whole: string;
  readonly speed: number;
  readonly seat: string;
  readonly isPaused: boolean;
}

export function keep({ player, view }: SimulatedController): KeptRun {
  const { timeline, speed, isPaused } = player;
  const { script, setup, steps, end } = timeline;
  return {
    present: linkOf(script),
    whole: linkOf({ setup, steps, at: end, hash: '' }),
    speed,
    seat: view.simulated?.seat ?? 'A',
    isPaused,
  };
}

export async function restore(controller: SimulatedController, kept: KeptRun): Promise<void> {
  const { player } = controller;
  const whole = scriptIn(kept.whole);
  if (await player.open(kept.present, typeof whole === 'string' ? null : whole)) {
    player.speed = kept.speed;
    await controller.perform({ do: 'seat', name: kept.seat });
    player.setPaused(kept.isPaused);
  } else {
    player.notice = { level: 'info', text: text.notKept };
    player.setPaused(true);
  }
}
