import { html, nothing } from 'lit';
import type { NodeAction } from '../../../model/api.ts';
import { isolationRules } from '../../../common/action.ts';
import { NODE_ACTION_LABELS, isPossible } from '../../../common/node-faults.ts';
import * as actions from '../../../texts/actions.ts';
import { isHeldByLesson } from '../../../model/rule-prefix.ts';
import { stateOf, type Picture } from '../../../model/view.ts';
import type { Figure } from '../../layout/figures.ts';
import { positionOf } from '../../layout/places.ts';
import { aroundCard, freeSpot, type Area } from '../../layout/free-spot.ts';
import { buttonOf, menuOf, type Offer } from './menu.ts';
import type { StageScene } from '../common/scene.ts';
import { actOnMember } from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';
import { openTab } from '../../../texts/diagram.ts';

/** The recovery button's height, character width and padding, in em. */
const REMEDY = { height: 2.1, character: 0.58, padding: 1.8 };

/**
 * Renders a member's menu if it is open, or else its recovery button. Both use the member's current state, because
 * their actions apply to the live cluster.
 */
export function atMember(scene: StageScene, figure: Figure): unknown {
  const { view, isFixed } = scene.host;
  if (view === null || isFixed) return nothing;
  const { name, place } = figure;
  const about = { kind: 'member', name } as const;
  if (scene.choice.isChosen(about))
    return menuOf(scene, { about, name: actOnMember(name), at: place, ...offersOf(view, figure) });
  const remedy = remedyOf(scene, figure);
  const area = remedy && remedyAreas(scene).get(name);
  if (remedy === null || !area) return nothing;
  return html`<div class="remedy" style="${positionOf(area)}; --width: ${area.width}">
    ${buttonOf(scene, about, { spoken: text.remedy(remedy.label, name), ...remedy })}
  </div>`;
}

/** The positions of the recovery buttons by member name, chosen to avoid the cards and each other. */
export function remedyAreas(scene: StageScene): Map<string, Area> {
  const { figures, host } = scene;
  const areas = new Map<string, Area>();
  for (const figure of figures) {
    const remedy = remedyOf(scene, figure);
    if (remedy === null) continue;
    const size = { width: REMEDY.padding + REMEDY.character * remedy.label.length, height: REMEDY.height };
    const taken = [...figures.map(({ place }) => place), ...areas.values()];
    areas.set(figure.name, freeSpot(aroundCard(figure.place, size, host.room), size, taken, host.room));
  }
  return areas;
}

function offersOf(view: Picture, { name, kind }: Figure): { first: Offer[]; more: Offer[] } {
  const state = stateOf(view.nodes, name);
  const onNode = (action: NodeAction): Offer => ({
    ...nodeOffer(action, name),
    isDisabled: !isPossible(action, state),
  });
  const promote: Offer = { label: actions.makeVoter, actions: [{ kind: 'promote', name }] };
  const lead: Offer = {
    label: actions.makeLeader,
    actions: [{ kind: 'lead', name }],
    isDisabled: name === view.status.leader,
  };
  const isolate: Offer = { label: actions.isolate, actions: [{ kind: 'isolate', name }] };
  return {
    first: [
      onNode(state === 'stopped' ? 'restart' : 'crash'),
      healOffer(view, name) ?? isolate,
      onNode(state === 'paused' ? 'resume' : 'pause'),
    ],
    more: [
      kind === 'learner' ? promote : lead,
      onNode('campaign'),
      ...(state === 'stopped' ? [] : [onNode('restart')]),
      { ...onNode('wipe'), isDangerous: true },
      {
        label: actions.remove,
        actions: [{ kind: 'remove', name }],
        isDisabled: view.status.members.length === 1,
        isDangerous: true,
      },
    ],
  };
}

/** The member's recovery button. Null if it is healthy, or if only its own tab or a lesson can recover it. */
function remedyOf({ host, picture, isPast }: StageScene, { name, state, place }: Figure): Offer | null {
  if (host.isFixed || isPast || place.card === 'dot') return null;
  if (isHeldByLesson(picture) || host.sentence !== '') return null;
  if (state === 'stopped') return nodeOffer('restart', name);
  if (state === 'paused') return nodeOffer('resume', name);
  // Offer to open a tab, because a new tab resumes one of the members stored in this browser.
  if (state === 'gone' && host.self !== null)
    return { label: openTab, spoken: openTab, actions: [{ kind: 'open-tab' }] };
  return healOffer(picture, name);
}

function nodeOffer(kind: NodeAction, name: string): Offer {
  return { label: NODE_ACTION_LABELS[kind], actions: [{ kind, name }] };
}

/** Returns the member's Heal button, or null if the member is not isolated. */
function healOffer({ rules }: Picture, name: string): Offer | null {
  if (isolationRules(rules, name).length === 0) return null;
  return { label: actions.heal, actions: [{ kind: 'heal', name }] };
}
