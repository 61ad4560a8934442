import { html, nothing, type TemplateResult } from 'lit';
import { live } from 'lit/directives/live.js';
import type { Conditions } from '../faults/conditions.ts';
import type { TabFaults } from '../faults/tab-faults.ts';
import { button, notice, valueOf, type Section } from './parts.ts';

const DELAYS_MS = [0, 50, 200, 500, 1000, 2000];
const LOSSES = [0, 0.01, 0.05, 0.2, 0.5];

const UNCONFIRMED = 'The worker has not applied these faults. It may be busy.';

/** Returns an empty string if there are no faults. */
export function describeFaults({ isOffline, delayMs, loss }: Conditions): string {
  if (isOffline) return 'offline';
  return [delayMs > 0 && `+${delayMs} ms`, loss > 0 && `${loss * 100}% loss`].filter(Boolean).join(', ');
}

export function networkSection(faults: TabFaults): Section {
  const choice = (
    label: string,
    name: 'delayMs' | 'loss',
    values: readonly number[],
    describe: (value: number) => string,
  ): TemplateResult =>
    html`<div class="field">
      <label for=${name}>${label}</label>
      <select id=${name} @change=${(event: Event) => faults.set({ [name]: Number(valueOf(event)) })}>
        ${values.map((value) => html`<option value=${value} .selected=${live(value === faults.conditions[name])}>${value === 0 ? 'None' : describe(value)}</option>`)}
      </select>
    </div>`;
  const render = (): TemplateResult =>
    html`<div class="page form">
      <h2>Network faults</h2>
      <p class="soft">
        These affect calls, channels and replication between this tab and others, until you reload. The
        signaling server stays connected.
      </p>
      <label class="switch">
        <input
          type="checkbox"
          role="switch"
          .checked=${live(faults.conditions.isOffline)}
          @change=${() => faults.set({ isOffline: !faults.conditions.isOffline })}
        />
        Take this tab offline
      </label>
      <div class="row">
        ${choice('Delay each way', 'delayMs', DELAYS_MS, (ms) => `${ms} ms`)}
        ${choice('Drop messages', 'loss', LOSSES, (loss) => `${loss * 100}%`)}
      </div>
      ${button('Remove all faults', () => faults.heal(), { isDisabled: describeFaults(faults.conditions) === '' })}
      ${faults.isConfirmed ? nothing : html`<div class="late">${notice('doubt', UNCONFIRMED)}</div>`}
    </div>`;
  return { title: 'Network', render };
}
