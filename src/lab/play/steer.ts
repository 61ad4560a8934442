import { html } from 'lit';
import { ActionEvent } from '../common/action.ts';
import { label } from '../common/look/label.ts';
import type { Steer } from '../model/simulation.ts';

export function steer(from: EventTarget | null, what: Steer): void {
  from?.dispatchEvent(new ActionEvent({ kind: 'steer', steer: what }));
}

/** Renders a simulation control. `spoken` is its accessible name, which distinguishes buttons with the same label. */
export function steerButton(shown: string, what: Steer, spoken = shown, isDisabled = false): unknown {
  return html`<wa-button
    appearance="outlined"
    size="s"
    ?disabled=${isDisabled}
    @click=${({ target }: Event) => steer(target, what)}
    >${spoken === shown ? shown : label(shown, spoken)}</wa-button
  >`;
}

export function valueOf({ target }: Event): string {
  return (target as HTMLInputElement).value;
}
