import { html, nothing } from 'lit';
import type { Action } from '../../../common/action.ts';
import { label } from '../../../common/look/label.ts';
import { positionOf } from '../../layout/places.ts';
import type { Chosen } from '../common/choice.ts';
import type { Area } from '../../layout/free-spot.ts';
import type { StageScene } from '../common/scene.ts';
import * as text from '../../../texts/stage.ts';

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
