import { html, nothing } from 'lit';
import type { Action } from '../../../common/action.ts';
import { label } from '../../../common/look/label.ts';
import { positionOf } from '../../layout/places.ts';
import type { Chosen } from '../common/choice.ts';
import type { Area } from '../../layout/free-spot.ts';
import type { Sight } from '../common/sight.ts';
import * as text from '../../texts/stage/menu.ts';

/** A button at a member or a link. */
export interface Offer {
  readonly label: string;
  /** What a screen reader says, if the label does not name its object. */
  readonly spoken?: string;
  readonly actions: readonly Action[];
  readonly isDisabled?: boolean;
  /** It destroys data or a membership. */
  readonly isDangerous?: boolean;
}

export interface Menu {
  readonly about: Chosen;
  readonly name: string;
  /** Its object. */
  readonly at: Area;
  readonly first: readonly Offer[];
  readonly more: readonly Offer[];
}

/** Between a menu and its object, in em. */
const DISTANCE = 0.5;
/** With less room to its right, a row in a wide font would start far from its object. The menu then has two rows. */
const LEAST_ROOM = 12.5;

/** Three choices and *More*, on that side of their object which faces the middle of the ring. */
export function menuOf(sight: Sight, { about, name, at, first, more }: Menu): unknown {
  const { choice, host } = sight;
  const isAbove = at.y > host.room.height / 2 + 1;
  const isSquare = host.room.width - (at.x - at.width / 2) < LEAST_ROOM;
  const y = at.y + (isAbove ? -1 : 1) * (at.height / 2 + DISTANCE);
  const buttons = (offers: readonly Offer[]): unknown => offers.map((offer) => buttonOf(sight, about, offer));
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

export function buttonOf({ choice }: Sight, about: Chosen, offer: Offer): unknown {
  return html`<button
    class=${offer.isDangerous === true ? 'dangerous' : ''}
    ?disabled=${offer.isDisabled === true}
    @click=${() => choice.act(about, offer.actions)}
  >
    ${offer.spoken === undefined ? offer.label : label(offer.label, offer.spoken)}
  </button>`;
}
