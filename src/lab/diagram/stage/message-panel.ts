import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { messageName } from '../../../instruments/trace/events/describe.ts';
import type { FaultRule } from '../../model/api.ts';
import { ActionEvent, type Action } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { label } from '../../common/look/label.ts';
import type { Moments } from '../../playback/moments.ts';
import * as actions from '../../texts/actions.ts';
import type { Steer } from '../../model/simulation.ts';
import type { Picture } from '../../model/view.ts';
import { isSameMessage, type Flight } from '../../playback/flights.ts';
import { fateOf, type MessageFate } from '../findings/exchange.ts';
import * as text from '../../texts/narration.ts';

/** How far Deliver advances the simulation past a message's arrival, so that the receiver can respond. */
const ANSWER_MS = 25;
const MAX_RULE_ID = 64;
const DELAY: Partial<FaultRule> = { delayMs: [1000, 1000] };

/** Shows a message's fields, why it was accepted or rejected, and buttons to deliver, drop or delay it. */
@customElement('tabraft-message-panel')
export class MessagePanel extends LitElement {
  /** Null if no message was in flight when the panel opened. */
  @property({ attribute: false }) message: Flight | null = null;
  /** All messages that are in flight at the shown moment. */
  @property({ attribute: false }) flights: readonly Flight[] = [];
  @property({ attribute: false }) view: Picture | null = null;
  @property({ attribute: false }) moments: Moments | null = null;

  static override readonly styles = [
    controls,
    css`
      .message {
        display: grid;
        gap: var(--gap-1);
        text-align: start;
        overflow-wrap: anywhere;
      }
      dl {
        display: flex;
        flex-wrap: wrap;
        gap: 0 var(--gap-3);
      }
      dl div {
        display: flex;
        gap: 0.3em;
      }
      dd,
      .fate {
        font-weight: 600;
      }
    `,
  ];

  override render(): unknown {
    const { view, flights } = this;
    if (view === null) return nothing;
    const message = this.message ?? flights[0] ?? null;
    const at = flights.findIndex((one) => message !== null && isSameMessage(one, message));
    const next = flights[(at + 1) % flights.length] ?? message;
    const choose = (): boolean => this.dispatchEvent(new CustomEvent('choose', { detail: next }));
    return html`<div class="message small" role="group" aria-label=${text.message}>
      <div class="message" role="status">${message === null ? text.none : this.#about(view, message)}</div>
      <div class="row">
        ${message === null ? nothing : this.#deeds(view, message)}
        ${flights.length > (at < 0 ? 0 : 1) ? button(text.another(flights.length), choose, { isRepeatable: true }) : nothing}
        <wa-button appearance="plain" size="s" @click=${() => this.dispatchEvent(new Event('close'))}
          >${actions.done}</wa-button
        >
      </div>
    </div>`;
  }

  #about(view: Picture, message: Flight): unknown {
    const nameOf = nameIn(view);
    const fate = fateOf(message, view.live.events, this.moments, nameOf);
    return html`<p>
        <strong
          >${text.title(messageName(message.type, message.facts), nameOf(message.from), nameOf(message.to))}</strong
        >
        ${text.about[message.type]}
      </p>
      <dl class="mono">
        ${Object.entries(fate.facts ?? {}).map(
          ([name, value]) =>
            html`<div>
              <dt class="soft">${name}</dt>
              <dd>${String(value)}</dd>
            </div>`,
        )}
      </dl>
      <p class="fate">${fateText(view, message, fate)}</p>`;
  }

  /**
   * Renders the action buttons. With real tabs, the message has already arrived by the time it is drawn, so the buttons
   * affect later messages of the same type.
   */
  #deeds(view: Picture, message: Flight): unknown {
    const ask = (action: Action): void => {
      // Keep this message selected, even if the action removes it from the network.
      this.dispatchEvent(new CustomEvent('choose', { detail: message }));
      this.dispatchEvent(new ActionEvent(action));
    };
    const { simulated, rules } = view;
    if (simulated !== undefined) {
      const flying = flyingAs(view, message);
      const steer = (what: Steer) => () => ask({ kind: 'steer', steer: what });
      const { id = 0, arrivesInMs = 0 } = flying ?? {};
      const isDisabled = flying === undefined;
      return [
        button(text.deliver, steer({ do: 'seek', ms: simulated.ms + arrivesInMs + ANSWER_MS }), {
          isDisabled,
        }),
        button(text.drop, steer({ do: 'act', act: ['drop', id] }), { isDisabled }),
        button(text.delay, steer({ do: 'act', act: ['delay', id] }), { isDisabled, isRepeatable: true }),
      ];
    }
    const from = nameIn(view)(message.from);
    const to = nameIn(view)(message.to);
    const type = messageName(message.type, message.facts);
    const id = `${type}:${from}>${to}`.slice(-MAX_RULE_ID);
    const set = (kind: 'drop' | 'delay', shown: string, rest: Partial<FaultRule> = {}): unknown =>
      button(
        label(shown, text.ofNext(shown, type, from, to)),
        () => ask({ kind: 'set-rule', rule: { id, kind, from, to, messages: [type], ...rest } }),
        { isDisabled: rules.some((rule) => rule.id === id && rule.kind === kind) },
      );
    return [set('drop', text.dropNext), set('delay', text.delayNext, DELAY)];
  }
}

function button(
  shown: unknown,
  onClick: () => unknown,
  { isDisabled = false, isRepeatable = false } = {},
): unknown {
  return html`<wa-button
    appearance="outlined"
    size="s"
    ?disabled=${isDisabled}
    ?data-repeatable=${isRepeatable}
    @click=${onClick}
    >${shown}</wa-button
  >`;
}

function nameIn({ status }: Picture): (id: string) => string {
  return (id) => status.members.find((member) => member.id === id)?.name ?? id;
}

/** Finds the message in the simulated network, if it is still in flight. */
function flyingAs(
  view: Picture,
  { from, to, sent }: Flight,
): NonNullable<Picture['simulated']>['messages'][number] | undefined {
  const nameOf = nameIn(view);
  return view.simulated?.messages.find(
    (one) => one.sent === sent && one.from === nameOf(from) && one.to === nameOf(to),
  );
}

function fateText(view: Picture, message: Flight, { hasArrived, exchange }: MessageFate): string {
  const nameOf = nameIn(view);
  const flying = flyingAs(view, message);
  const decided =
    exchange?.decision &&
    text.decision(
      exchange.decision,
      exchange.request,
      nameOf(exchange.request.from),
      nameOf(exchange.request.node),
    );
  const way = flying ? text.arrivesIn(flying.arrivesInMs) : hasArrived ? '' : text.ends[message.end];
  const arrived = exchange === null ? text.arrived : text.unanswered;
  return `${decided ?? (hasArrived ? arrived : '')} ${way}`;
}
