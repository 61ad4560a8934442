import { html, nothing } from 'lit';
import { ActionEvent } from './action.ts';
import { label } from './look/label.ts';
import type { Offer } from './offers.ts';

/** Renders an offer in a panel. `spoken` names its target for screen readers. */
export function offerButton(host: EventTarget, offer: Offer, spoken: string, look?: string): unknown {
  const act = (): void => {
    for (const action of offer.actions) host.dispatchEvent(new ActionEvent(action));
  };
  return html`<wa-button
    class=${look ?? nothing}
    variant=${offer.isDangerous === true ? 'danger' : 'neutral'}
    appearance="outlined"
    size="s"
    ?disabled=${offer.isDisabled === true}
    @click=${act}
    >${label(offer.label, spoken)}</wa-button
  >`;
}
