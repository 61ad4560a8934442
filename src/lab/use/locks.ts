import type WaInput from '@awesome.me/webawesome/dist/components/input/input.js';
import { LitElement, css, html, nothing } from 'lit';
import { customElement, property, query } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import type { LockRow, LocksView } from './lock-requests.ts';
import * as text from '../texts/use.ts';

/** Lists the cluster's locks, and lets the user acquire and release them. */
@customElement('tabraft-locks')
export class Locks extends LitElement {
  @property({ attribute: false }) locks: LocksView = { rows: [], notice: null };
  @query('wa-input') private readonly field?: WaInput;

  static override readonly styles = [
    controls,
    css`
      :host,
      form {
        display: grid;
        gap: var(--gap-2);
      }
      form {
        grid-template-columns: minmax(0, 1fr) auto;
        align-items: end;
      }
      li {
        display: flex;
        align-items: center;
        justify-content: space-between;
        gap: var(--gap-3);
        padding-block: var(--gap-1);
        overflow-wrap: anywhere;
      }
      li + li {
        border-block-start: 1px solid var(--line);
      }
    `,
  ];

  override render(): unknown {
    const { rows, notice } = this.locks;
    return html`
      <p class="small soft">${text.about}</p>
      <form @submit=${this.#request}>
        <wa-input
          label=${text.name}
          required
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
        ></wa-input>
        <wa-button type="submit" appearance="outlined">${text.take}</wa-button>
      </form>
      <p class="small" role="status">${notice ?? nothing}</p>
      <ul class="small">
        ${repeat(
          rows,
          ({ name }) => name,
          (row) => this.#rowOf(row),
        )}
      </ul>
    `;
  }

  #rowOf(row: LockRow): unknown {
    const { name, isAsked, token } = row;
    return html`<li>
      <span><span class="mono">${name}</span> ${describe(row)}</span>
      ${
        isAsked
          ? html`<wa-button
              size="s"
              appearance="outlined"
              @click=${() => this.dispatchEvent(new ActionEvent({ kind: 'release-lock', name }))}
              >${token === null ? text.doNotWait : text.letGo}</wa-button
            >`
          : nothing
      }
    </li>`;
  }

  readonly #request = (event: SubmitEvent): void => {
    event.preventDefault();
    const name = this.field?.value ?? '';
    this.dispatchEvent(new ActionEvent({ kind: 'take-lock', name }));
  };
}

/** Who holds the lock, and how many wait. */
function describe({ token, isAsked, isShared, held, waiting }: LockRow): string {
  const holder =
    token !== null
      ? text.heldHere(token)
      : held === 0
        ? text.free
        : isShared
          ? text.shared(held)
          : text.heldElsewhere;
  // This tab's request may not be included in `waiting` yet.
  const own = isAsked && token === null;
  const others = Math.max(0, waiting - (own ? 1 : 0));
  const queue = [...(own ? [text.waitsHere] : []), ...(others > 0 ? [text.waiting(others)] : [])];
  return [holder, ...queue].join(' · ');
}
