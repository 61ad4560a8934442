import type { RegisterAlgorithm } from '../../../model/algorithms.ts';
import type { LiveNode } from '../../../model/view.ts';
import type { NodeDetail } from '../../../node/contract.ts';
import type { Cells, StageScene } from '../common/scene.ts';
import { newestRegister, registerCells, spokenRegisters, tagOnCard } from './registers.ts';
import { registersRead } from '../../texts/stage/card.ts';
import { registers } from '../../texts/stage/logs.ts';

/** How the stage draws what the members store, for an algorithm without a log. */
interface StoreView {
  readonly title: string;
  cells(scene: StageScene, room: number): Cells;
  /** The key and value on a member's card. */
  copy(scene: StageScene, live: LiveNode): NodeDetail['copy'];
  /** What a card shows in place of the term. */
  label(scene: StageScene, live: LiveNode): unknown;
  /** What the member has just read from its disk, if anything. */
  restored(live: LiveNode): string | null;
  spoken(live: LiveNode): string;
}

export const STORES: Record<RegisterAlgorithm, StoreView> = {
  abd: {
    title: registers,
    cells: registerCells,
    copy: newestRegister,
    label: tagOnCard,
    restored: ({ detail: { restored } }) => (restored?.registers ? registersRead(restored.registers) : null),
    spoken: spokenRegisters,
  },
};
