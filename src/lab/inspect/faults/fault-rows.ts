import type { PageCommand } from '../../common/action.ts';
import { isHeldByLesson, isOfLesson } from '../../model/rule-prefix.ts';
import type { PageView } from '../../model/view.ts';
import { countsOf, networkFaults } from './network-faults.ts';
import * as actions from '../../texts/actions.ts';
import * as text from '../../texts/faults.ts';

/** An active fault. */
export interface FaultRow {
  readonly id: string;
  readonly sentence: string;
  readonly detail: string;
  /** The button that heals the fault, or null if the running lesson will heal it. */
  readonly remedy: { readonly name: string; readonly commands: readonly PageCommand[] } | null;
}

const NODE_FAULTS = {
  stopped: { say: text.isDown, detail: text.downDetail, action: actions.restart, kind: 'restart' },
  paused: { say: text.isPaused, detail: text.pausedDetail, action: actions.resume, kind: 'resume' },
} as const;

/** Lists the stopped and paused members, followed by the network faults. */
export function faultRows(view: Pick<PageView, 'nodes' | 'rules' | 'links' | 'simulated'>): FaultRow[] {
  const isInLesson = isHeldByLesson(view);
  const ofNodes = view.nodes.flatMap(({ name, state }): FaultRow[] => {
    if (state !== 'stopped' && state !== 'paused') return [];
    const { say, detail, action, kind } = NODE_FAULTS[state];
    const remedy = isInLesson ? null : { name: action, commands: [{ kind, name }] };
    return [{ id: `node ${name}`, sentence: say(name), detail, remedy }];
  });
  const ofNetwork = networkFaults(view.rules).map((fault): FaultRow => {
    const commands = fault.rules.map(({ id }): PageCommand => ({ kind: 'clear-rule', id }));
    return {
      id: `rules ${fault.id}`,
      sentence: text.networkFault(fault.parts),
      detail: text.counted(countsOf(fault, view.links)),
      remedy: isInLesson && isOfLesson(fault) ? null : { name: actions.heal, commands },
    };
  });
  return [...ofNodes, ...ofNetwork];
}
