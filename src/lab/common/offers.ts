import type { MemberStatus, NodeAction } from '../model/api.ts';
import type { ShownNodeState } from '../model/view.ts';
import * as actions from '../texts/actions.ts';
import type { Action } from './action.ts';

/** A button that acts on a member or link. */
export interface Offer {
  readonly label: string;
  /** The screen reader text, if the label does not name the target. */
  readonly spoken?: string;
  readonly actions: readonly Action[];
  readonly isDisabled?: boolean;
  /** Whether the action destroys data or removes a member. */
  readonly isDangerous?: boolean;
}

export const NODE_ACTION_LABELS: Record<NodeAction, string> = {
  pause: actions.pause,
  resume: actions.resume,
  crash: actions.crash,
  restart: actions.restart,
  campaign: actions.forceElection,
  wipe: actions.wipe,
};

/** The actions that make sense for a node in each state. */
const POSSIBLE: Record<ShownNodeState, readonly NodeAction[]> = {
  running: ['pause', 'crash', 'restart', 'campaign', 'wipe'],
  paused: ['resume', 'crash', 'restart', 'wipe'],
  stopped: ['restart'],
  asleep: [],
  gone: [],
};

export function nodeOffer(kind: NodeAction, name: string, state: ShownNodeState): Offer {
  const isDisabled = !POSSIBLE[state].includes(kind);
  return {
    label: NODE_ACTION_LABELS[kind],
    actions: [{ kind, name }],
    isDisabled,
    isDangerous: kind === 'wipe',
  };
}

/** Makes a learner a voter, or a voter the leader. The leader keeps it disabled, so that an election moves no button. */
export function promotionOffer(
  { name, kind }: Pick<MemberStatus, 'name' | 'kind'>,
  isLeader: boolean,
): Offer {
  if (kind === 'learner') return { label: actions.makeVoter, actions: [{ kind: 'promote', name }] };
  return { label: actions.makeLeader, actions: [{ kind: 'lead', name }], isDisabled: isLeader };
}

export function isolationOffer(name: string, isIsolated: boolean): Offer {
  const kind = isIsolated ? 'heal' : 'isolate';
  return { label: actions[kind], actions: [{ kind, name }] };
}

export function removalOffer(name: string, isOnly: boolean): Offer {
  return {
    label: actions.remove,
    actions: [{ kind: 'remove', name }],
    isDisabled: isOnly,
    isDangerous: true,
  };
}
