import { html, nothing, css } from 'lit';
import { isBuiltIn } from '../../../../harness/cluster/algorithms.ts';
import { isolationRules } from '../../../common/action.ts';
import { label } from '../../../common/look/label.ts';
import { positionOf, type Figure } from '../../layout/places.ts';
import type { Chosen } from '../choice.ts';
import { aroundCard, freeSpot, type Area } from '../../layout/free-spot.ts';
import type { StageScene } from '../scene.ts';
import { actOnMember } from '../../../texts/stage.ts';
import * as text from '../../../texts/stage.ts';
import type { NodeAction } from '../../../model/api.ts';
import {
  isolationOffer,
  nodeOffer,
  promotionOffer,
  removalOffer,
  type Offer,
} from '../../../common/offers.ts';
import { isHeldByLesson } from '../../../model/script-rules.ts';
import { stateOf, type Picture } from '../../../model/view.ts';
import { openTab } from '../../../texts/diagram.ts';

export interface Menu {
  readonly about: Chosen;
  readonly name: string;
  /** The area of the card or tag that the menu is anchored to. */
  readonly at: Area;
  readonly first: readonly Offer[];
  readonly more: readonly Offer[];
}

/** The gap between a menu and its anchor, in em. */
const DISTANCE = 0.5;
/**
 * The space, in em, that a single-row menu needs to the right. With less, the menu uses two rows, because in a wide
 * font a single row would be pushed far from its anchor.
 */
const LEAST_ROOM = 12.5;

/** Renders three actions and *More*, on the side of the anchor that faces the centre of the ring. */
export function menuOf(scene: StageScene, { about, name, at, first, more }: Menu): unknown {
  const { choice, host } = scene;
  const isAbove = at.y > host.room.height / 2 + 1;
  const isSquare = host.room.width - (at.x - at.width / 2) < LEAST_ROOM;
  const y = at.y + (isAbove ? -1 : 1) * (at.height / 2 + DISTANCE);
  const buttons = (offers: readonly Offer[]): unknown => offers.map((offer) => buttonOf(scene, about, offer));
  return html`<div
    class="menu ${isAbove ? 'above' : ''} ${isSquare ? 'square' : ''}"
    role="group"
    aria-label=${name}
    style="${positionOf({ x: at.x, y })}; --object-width: ${at.width}"
  >
    <div class="choices">
      ${buttons(first)}
      <button aria-expanded=${choice.showsMore ? 'true' : 'false'} @click=${() => choice.toggleMore()}>
        ${text.more}
      </button>
    </div>
    ${choice.showsMore ? html`<div class="more">${buttons(more)}</div>` : nothing}
  </div>`;
}

export function buttonOf({ choice }: StageScene, about: Chosen, offer: Offer): unknown {
  return html`<button
    class=${offer.isDangerous === true ? 'dangerous' : ''}
    ?disabled=${offer.isDisabled === true}
    @click=${() => choice.act(about, offer.actions)}
  >
    ${offer.spoken === undefined ? offer.label : label(offer.label, offer.spoken)}
  </button>`;
}

export const menuStyles = css`
  .remedy {
    z-index: 5;
  }
  /* The button fills its reserved area. The small padding leaves space for a wide font. */
  .remedy button {
    min-inline-size: calc(var(--width) * var(--em));
    padding-inline: 0.25em;
  }
  /* The menu stays within the ring's width, and grows away from its target. */
  .stage .ring > .menu {
    --left: calc(var(--x) * var(--em));
    /* Centres the menu, unless wide labels would put its first item far from the target. */
    --before: min(50%, (var(--object-width) / 2 + 7) * var(--em));
    --lift: 0%;
    z-index: 6;
    display: flex;
    flex-direction: column;
    translate: clamp(0px, var(--left) - var(--before), var(--room) * var(--em) - 100%)
      calc(var(--y) * var(--em) - var(--lift));
    padding: 0.25em;
    border: 1px solid var(--surface);
    border-radius: 0.8em;
    background: var(--ink);
    box-shadow: 0 0.4em 1.4em #10182840;
    color: var(--surface);
    white-space: nowrap;
  }
  .stage .ring > .above {
    --lift: 100%;
    flex-direction: column-reverse;
  }
  .choices {
    display: flex;
  }
  .square .choices {
    display: grid;
    grid-template-columns: 1fr 1fr;
  }
  .square .more {
    grid-template-columns: 1fr;
  }
  .more {
    display: grid;
    grid-template-columns: 1fr 1fr;
    margin-block: 0.25em 0;
    padding-block: 0.25em 0;
    border: solid color-mix(in oklab, var(--surface) 30%, var(--ink));
    border-width: 1px 0 0;
  }
  .above .more {
    margin-block: 0 0.25em;
    padding-block: 0 0.25em;
    border-width: 0 0 1px;
  }
  .menu button {
    flex: auto;
    min-block-size: max(2.2em, var(--control));
    padding-inline: 0.8em;
    border: 0;
    border-radius: 0.55em;
    background: none;
    font-weight: 600;
  }
  .more button {
    font-weight: 400;
    text-align: start;
  }
  .menu button:enabled:hover,
  .menu [aria-expanded='true'] {
    background: color-mix(in oklab, var(--surface) 18%, var(--ink));
  }
  .menu button:focus-visible {
    outline-color: var(--surface);
    outline-offset: -2px;
  }
  .menu button:disabled {
    opacity: 0.45;
  }
  .menu .dangerous {
    color: light-dark(#ffb4ae, #a3262a);
  }
`;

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
    return menuOf(scene, {
      about,
      name: actOnMember(name),
      at: place,
      ...offersOf(view, figure, isBuiltIn(scene.algorithm)),
    });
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

function offersOf(view: Picture, figure: Figure, isOfRaft: boolean): { first: Offer[]; more: Offer[] } {
  const { name, kind } = figure;
  const state = stateOf(view.nodes, name);
  const onNode = (action: NodeAction): Offer => nodeOffer(action, name, state);
  return {
    first: [
      onNode(state === 'stopped' ? 'restart' : 'crash'),
      isolationOffer(name, isIsolated(view, name)),
      onNode(state === 'paused' ? 'resume' : 'pause'),
    ],
    more: [
      ...(kind === 'learner' || isOfRaft ? [promotionOffer(figure, name === view.status.leader)] : []),
      ...(isOfRaft ? [onNode('campaign')] : []),
      ...(state === 'stopped' ? [] : [onNode('restart')]),
      // A simulated module has fixed members.
      ...(view.simulated?.module
        ? []
        : [onNode('wipe'), removalOffer(name, view.status.members.length === 1)]),
    ],
  };
}

/** The member's recovery button. Null if it is healthy, or if only its own tab or a lesson can recover it. */
function remedyOf({ host, picture, isPast }: StageScene, { name, state, place }: Figure): Offer | null {
  if (host.isFixed || isPast || place.card === 'dot') return null;
  if (isHeldByLesson(picture) || host.sentence !== '') return null;
  if (state === 'stopped') return nodeOffer('restart', name, state);
  if (state === 'paused') return nodeOffer('resume', name, state);
  // Offer to open a tab, because a new tab resumes one of the members stored in this browser.
  if (state === 'gone' && host.self !== null)
    return { label: openTab, spoken: openTab, actions: [{ kind: 'open-tab' }] };
  return isIsolated(picture, name) ? isolationOffer(name, true) : null;
}

function isIsolated({ rules }: Picture, name: string): boolean {
  return isolationRules(rules, name).length > 0;
}
