import { LitElement, css, html } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import { repeat } from '../common/look/repeat.ts';
import { MAX_MEMBERS } from '../../core/raft/log-entry.ts';
import type { PeerStatus, Status, Role } from '../model/api.ts';
import { hasEnded, stateOf, type PageView } from '../model/view.ts';
import { isolationRules, ActionEvent, type Action } from '../common/action.ts';
import { controls } from '../common/look/controls.ts';
import { clusterAt } from '../playback/cluster-at.ts';
import { leadersAmong } from '../playback/members.ts';
import './member.ts';
import * as text from '../texts/diagram.ts';
import { formatCount } from '../texts/format.ts';
import { icon } from '../common/look/icons.ts';
import * as actions from '../texts/actions.ts';

/** Shows the term, leader and log indexes of this tab's node. */
@customElement('tabraft-facts')
export class Facts extends LitElement {
  @property({ attribute: false }) status: Status | null = null;

  static override readonly styles = [
    controls,
    css`
      dl {
        display: grid;
        grid-template-columns: 3fr 3fr 5fr 5fr;
        gap: var(--gap-3);
      }
      dt {
        font-size: 0.8125rem;
        color: var(--ink-soft);
      }
      dd {
        font: 600 1rem/1.3 var(--mono);
        font-variant-numeric: tabular-nums;
        overflow: hidden;
        text-overflow: ellipsis;
      }
    `,
  ];

  override render(): unknown {
    const { status } = this;
    if (status === null) return null;
    return html`
      <dl>
        ${fact(text.term, formatCount(status.term))} ${fact(text.leader, status.leader ?? text.noLeader)}
        ${fact(text.committed, formatCount(status.commitIndex))}
        ${fact(text.applied, formatCount(status.appliedIndex))}
      </dl>
    `;
  }
}

function fact(label: string, value: string): unknown {
  return html`<div>
    <dt>${label}</dt>
    <dd>${value}</dd>
  </div>`;
}

/** The controls for this tab's node. */
@customElement('tabraft-node-actions')
export class NodeActions extends LitElement {
  @property({ attribute: false }) memberName: string | null = null;
  @property({ attribute: false }) nodeRole: Role = 'joining';
  @property({ attribute: false }) paused = false;

  static override readonly styles = [
    controls,
    css`
      .actions {
        display: flex;
        flex-wrap: wrap;
        align-items: center;
        gap: var(--gap-2);
      }
      h3 {
        flex: 1 0 6rem;
      }
      .toggle {
        min-inline-size: 6.6rem;
      }
    `,
  ];

  override render(): unknown {
    const isRunning = this.nodeRole !== 'stopped';
    const canSnapshot = isRunning && !this.paused && this.nodeRole !== 'joining';
    const canCampaign = canSnapshot && this.nodeRole !== 'learner' && this.nodeRole !== 'observer';
    return html`
      <div class="actions" role="group" aria-labelledby="heading">
        <h3 id="heading">${text.thisNode(this.memberName)}</h3>
        <wa-button
          class="toggle"
          appearance="outlined"
          ?disabled=${!isRunning}
          @click=${() => this.#ask({ kind: this.paused ? 'resume' : 'pause' })}
          >${
            this.paused
              ? html`${icon('joining', 'start')}${actions.resume}`
              : html`${icon('paused', 'start')}${actions.pause}`
          }</wa-button
        >
        <wa-button
          appearance="outlined"
          ?disabled=${!canCampaign}
          @click=${() => this.#ask({ kind: 'campaign' })}
          >${actions.forceElection}</wa-button
        >
        <wa-button
          appearance="outlined"
          ?disabled=${!canSnapshot}
          @click=${() => this.#ask({ kind: 'snapshot' })}
          >${text.snapshot}</wa-button
        >
        <wa-button appearance="outlined" @click=${() => this.#ask({ kind: 'restart' })}
          >${actions.restart}</wa-button
        >
        <wa-button variant="danger" appearance="outlined" @click=${() => this.#ask({ kind: 'wipe' })}
          >${actions.wipe}</wa-button
        >
      </div>
    `;
  }

  #ask(action: Action): void {
    this.dispatchEvent(new ActionEvent(action));
  }
}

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
