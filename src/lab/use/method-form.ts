import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { keyed } from 'lit/directives/keyed.js';
import { METHODS, workloadNamed } from '../../harness/workloads/all.ts';
import type { Method } from '../../harness/workloads/workload.ts';
import { ActionEvent } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { plainInputs } from '../common/look/plain-inputs.ts';
import * as text from '../texts/use.ts';

/** A row for each method of a module's workload, with a field for each argument. */
@customElement('tabraft-method-form')
export class MethodForm extends LitElement {
  @property({ attribute: false }) workload = '';

  static override readonly styles = [
    controls,
    plainInputs,
    css`
      :host {
        display: grid;
        gap: 0.375rem;
      }
      form {
        display: flex;
        gap: 0.375rem;
      }
      wa-button {
        min-inline-size: 6rem;
      }
      input {
        flex: 1;
        inline-size: 0;
      }
    `,
  ];

  override render(): unknown {
    const methods = Object.entries(METHODS[workloadNamed(this.workload)]);
    return keyed(
      this.workload,
      methods.map(([f, method]) => this.#form(f, method)),
    );
  }

  #form(f: string, { parameters, example }: Method): unknown {
    const submit = (event: SubmitEvent): void => {
      event.preventDefault();
      const inputs = [...(event.currentTarget as HTMLFormElement).querySelectorAll('input')];
      const args = inputs.map(({ value }, at) => (typeof example[at] === 'string' ? value : parsed(value)));
      const operation = { kind: 'invoke', algorithm: 'custom', f, args } as const;
      this.dispatchEvent(new ActionEvent({ kind: 'operation', operation }));
    };
    const fields = Object.entries(parameters).map(([name, { shape }], at) => {
      const value = typeof example[at] === 'string' ? example[at] : JSON.stringify(example[at]);
      return html`<input
        aria-label=${text.argumentOf(f, name)}
        title="${name}: ${shape}"
        placeholder=${name}
        value=${value}
      />`;
    });
    return html`<form autocomplete="off" autocapitalize="off" spellcheck="false" @submit=${submit}>
      ${fields}
      <wa-button type="submit" appearance="outlined">${f}</wa-button>
      <!-- Enter submits a form with two fields only through a native button. -->
      <button hidden></button>
    </form>`;
  }
}

/** Text that is not JSON stays a string, so that the call's own check says what it expected. */
function parsed(typed: string): unknown {
  try {
    return JSON.parse(typed);
  } catch {
    return typed;
  }
}
