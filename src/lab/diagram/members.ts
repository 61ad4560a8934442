import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import { MAX_MEMBERS } from '../../core/raft/log-entry.ts';
import type { PeerStatus } from '../model/api.ts';
import { hasEnded, stateOf, type PageView } from '../model/view.ts';
import { isolationRules } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { clusterAt } from '../playback/cluster-at.ts';
import { leadersAmong } from '../playback/members.ts';
import './facts.ts';
import './member.ts';
import './node-actions.ts';
import * as text from '../texts/diagram.ts';

/** The member list, with each member's connection and actions, and the controls for this tab's node. */
@customElement('tabraft-members')
export class Members extends LitElement {
  @property({ attribute: false }) view: PageView | null = null;

  static override readonly styles = [
    controls,
    css`
      :host {
        display: grid;
        grid-template-columns: minmax(0, 1fr);
        gap: var(--gap-4);
      }
      li + li {
        border-block-start: 1px solid var(--line);
      }
      .members {
        margin-block: calc(var(--gap-2) * -1);
      }
      .stranger {
        padding-block: var(--gap-2);
      }
      tabraft-node-actions {
        border-block-start: 1px solid var(--line);
        padding-block-start: var(--gap-4);
      }
    `,
  ];

  override render(): unknown {
    const { view } = this;
    if (view === null) return null;
    const { status } = view;
    const leaders = leadersAmong(clusterAt(view).members);
    const strangers = status.peers.filter((peer) => status.members.every(({ id }) => id !== peer.id));
    return html`
      <tabraft-facts .status=${status}></tabraft-facts>
      <ul class="members">
        ${repeat(
          status.members,
          ({ id }) => id,
          (member) =>
            html`<li>
              <tabraft-member
                .member=${member}
                .peer=${status.peers.find(({ id }) => id === member.id) ?? null}
                .device=${view.devices.find(({ memberId }) => memberId === member.id) ?? null}
                .isSelf=${member.id === status.memberId}
                .isLeader=${leaders.some(({ id }) => id === member.id)}
                .isIsolated=${isolationRules(view.rules, member.name).length > 0}
                .isLive=${!hasEnded(view.phase)}
                .nodeState=${stateOf(view.nodes, member.name)}
                .isOnly=${status.members.length === 1}
              ></tabraft-member>
            </li>`,
        )}
        ${repeat(
          strangers,
          ({ id }) => id,
          (peer) => strangerRow(peer, status.members.length >= MAX_MEMBERS),
        )}
        ${
          status.members.length + strangers.length === 0
            ? html`<li class="stranger soft">${text.noMembers}</li>`
            : null
        }
      </ul>
      <tabraft-node-actions
        .memberName=${status.name}
        .nodeRole=${status.role}
        .paused=${view.paused}
      ></tabraft-node-actions>
    `;
  }
}

function strangerRow(peer: PeerStatus, isFull: boolean): unknown {
  return html`<li class="stranger small soft">${text.stranger(peer.state, isFull)}</li>`;
}

declare global {
  interface HTMLElementTagNameMap {
    'tabraft-members': Members;
  }
}
