import { LitElement, css, html, nothing } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { MemberStatus, PeerStatus } from '../model/api.ts';
import { controls } from '../common/look/controls.ts';
import { formatMs } from '../texts/format.ts';
import { icon } from '../common/look/icons.ts';
import { offerButton } from '../common/offer-button.ts';
import { isolationOffer, promotionOffer, removalOffer } from '../common/offers.ts';
import { hueOf } from '../common/names.ts';
import type { ShownNodeState, PageView } from '../model/view.ts';
import * as text from '../texts/diagram.ts';
import { roles } from '../texts/model.ts';

/** How many letters fit in a badge. A longer name is shown in full next to it. */
const BADGE_LETTERS = 2;

/** One member: its role, how it is reached, and what can be done to it. */
@customElement('tabraft-member')
export class MemberCard extends LitElement {
  @property({ attribute: false }) member: MemberStatus | null = null;
  @property({ attribute: false }) peer: PeerStatus | null = null;
  @property({ attribute: false }) device: PageView['devices'][number] | null = null;
  @property({ attribute: false }) isSelf = false;
  @property({ attribute: false }) isLeader = false;
  @property({ attribute: false }) isIsolated = false;
  /** Whether this tab's node is running. Otherwise the page cannot tell which members are reachable. */
  @property({ attribute: false }) isLive = true;
  @property({ attribute: false }) isOnly = false;
  @property({ attribute: false }) nodeState: ShownNodeState = 'gone';

  static override readonly styles = [
    controls,
    css`
      .member {
        display: grid;
        grid-template-columns: auto minmax(0, 1fr) auto;
        align-items: center;
        gap: var(--gap-1) var(--gap-3);
        padding-block: var(--gap-2);
      }
      .facts {
        display: flex;
        flex-wrap: wrap;
        align-items: baseline;
        gap: 0 var(--gap-3);
      }
      .facts strong {
        font-weight: 650;
      }
      .badge.self {
        outline: 2px solid var(--ink);
        outline-offset: 2px;
      }
      .round-trip {
        display: inline-block;
        min-inline-size: 8ch;
      }
      .actions {
        justify-content: end;
      }
      .actions wa-button {
        --wa-form-control-padding-inline: 0.6rem;
      }
      .toggle {
        min-inline-size: 4.6rem;
      }
      @media (max-width: 40rem) {
        .member {
          grid-template-columns: auto minmax(0, 1fr);
          align-items: start;
        }
        .actions {
          grid-column: 2;
          justify-content: start;
        }
      }
    `,
  ];

  override render(): unknown {
    const { member } = this;
    if (member === null) return nothing;
    return html`
      <div class="member" role="group" aria-label=${text.member(member.name)}>
        <span class="badge ${this.isSelf ? 'self' : ''}" style="--hue: ${hueOf(member.name)}">
          ${member.name.slice(0, BADGE_LETTERS)}
        </span>
        <div>
          <div class="facts">
            ${member.name.length > BADGE_LETTERS ? html`<strong>${member.name}</strong>` : nothing}
            <strong>${this.#roleText(member)}</strong>
            ${this.#placeText()} ${this.isLive ? reachability(member, this.nodeState) : nothing}
            ${
              this.isIsolated
                ? html`<span class="mark small doubt">${icon('failed')}${text.isolated}</span>`
                : nothing
            }
          </div>
          <div class="facts small soft">
            <span>${this.device?.text ?? text.unknownDevice}</span>
            ${this.#linkText()}
          </div>
        </div>
        ${this.#actions(member)}
      </div>
    `;
  }

  /** Labels a member in this tab or browser. Others get no label, because the page cannot tell their device. */
  #placeText(): unknown {
    const place = this.isSelf ? text.thisTab : this.device?.isThisBrowser === true ? text.thisBrowser : null;
    return place === null ? nothing : html`<span class="small soft">${place}</span>`;
  }

  #linkText(): unknown {
    if (!this.isSelf) return linkText(this.peer);
    return html`<span>${this.isLive ? text.runsHere : text.doesNotRun}</span>`;
  }

  #roleText({ kind }: MemberStatus): unknown {
    if (this.isLeader) return html`<span class="mark">${icon('leader')}${roles.leader}</span>`;
    const word = kind === 'voter' ? text.voter : roles.learner;
    return html`<span class="mark">${icon(kind === 'voter' ? 'follower' : 'learner')}${word}</span>`;
  }

  #actions(member: MemberStatus): unknown {
    const { name, kind } = member;
    const { isIsolated } = this;
    const promotion = kind === 'learner' ? text.makeVoter(name) : text.makeLeader(name);
    const isolation = isIsolated ? text.heal(name) : text.isolate(name);
    return html`<div class="row actions">
      ${offerButton(this, promotionOffer(member, this.isLeader), promotion)}
      ${offerButton(this, isolationOffer(name, isIsolated), isolation, 'toggle')}
      ${offerButton(this, removalOffer(name, this.isOnly), text.remove(name))}
    </div>`;
  }
}

/** Whether the node is paused or stopped. Its tab may still be connected. */
export function isIdle(state: ShownNodeState): state is 'paused' | 'stopped' {
  return state === 'paused' || state === 'stopped';
}

function reachability({ reachable }: MemberStatus, state: ShownNodeState): unknown {
  if (isIdle(state)) return html`<span class="mark small doubt">${icon(state)}${state}</span>`;
  if (state === 'asleep') return html`<span class="mark small doubt">${icon('paused')}${text.asleep}</span>`;
  return reachable
    ? html`<span class="mark small good">${icon('reachable')}${text.reachable}</span>`
    : html`<span class="mark small bad">${icon('unreachable')}${text.notReachable}</span>`;
}

function linkText(peer: PeerStatus | null): unknown {
  if (peer === null) return html`<span>${text.noLink}</span>`;
  const roundTrip = peer.roundTripMs === null ? '' : formatMs(peer.roundTripMs);
  return html`<span>${text.link(peer.state)}</span> ${
      peer.channel === null
        ? nothing
        : html`<span>${wayOf(peer.channel, peer.path)}</span
            ><span class="number round-trip" title=${text.roundTrip}>${roundTrip}</span>`
    }`;
}

/** Describes the path and channel. The channel is omitted for the relay, whose frames always pass through the page. */
function wayOf(channel: NonNullable<PeerStatus['channel']>, path: PeerStatus['path']): string {
  if (path === null || path === 'local') return text.channels[channel];
  return path === 'server' ? text.paths.server : `${text.paths[path]}, ${text.channels[channel]}`;
}
