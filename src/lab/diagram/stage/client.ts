import { html, nothing, svg, css } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { algorithmsIn } from '../../model/algorithms.ts';
import { hasLog } from '../../../harness/cluster/algorithms.ts';
import { icon } from '../../common/look/icons.ts';
import { fitLabel, shortKey, shortValue, writeLabel } from '../../common/entry-label.ts';
import type { ClientCall } from '../../model/view.ts';
import { edgeOf, positionOf } from '../layout/places.ts';
import type { StageScene } from './scene.ts';
import { CLIENT, pillLabel } from './traffic/tokens.ts';
import { algorithmName } from '../../common/names.ts';
import * as text from '../../texts/stage.ts';
import { asksFor, slowMotion } from '../../texts/narration.ts';
import type { Algorithm } from '../../model/api.ts';

const PERSON = svg`<svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d="M8 1.8a2.8 2.8 0 1 1 0 5.6 2.8 2.8 0 0 1 0-5.6zM2.6 14.2c0-3 2.2-4.6 5.4-4.6s5.4 1.6 5.4 4.6" /></svg>`;
const SHOWN_CALLS = 4;
/**
 * Limits a write label's length. After reserving `besideEm` of the stage's width for other content, the label gets
 * `perEm` characters per remaining em, with a minimum of `least`.
 */
const LABEL = { least: 12, perEm: 2, besideEm: 22 };
const TONES = { ok: 'good', failed: 'bad', unknown: 'doubt' };

/** The client's recent requests and their results. */
export function client({ calls, named, picture, isSlowed, host }: StageScene): unknown {
  const setup = picture.simulated?.setup;
  const areOthers =
    setup !== undefined && (setup.kind === 'seed' || (setup.kind === 'free' && setup.load !== 'none'));
  const room = Math.max(LABEL.least, Math.floor(LABEL.perEm * (host.room.width - LABEL.besideEm)));
  const usesBoth =
    picture.algorithmFile !== undefined ||
    picture.live.nodes.some(({ detail }) => (detail.registers?.held.length ?? 0) > 0);
  // Newest first, so that the oldest calls are the ones that overflow a full line.
  const lines = calls
    .slice(-SHOWN_CALLS)
    .reverse()
    .map((call) => lineOf(call, room, usesBoth));
  return html`<div class="calls" role="group" aria-label=${text.client}>
    <strong class=${named.isClient ? 'named' : ''} aria-hidden="true"
      >${PERSON} <span>${text.client}</span></strong
    >
    ${
      calls.length === 0
        ? html`<p class="soft">${areOthers ? text.onlyOthers : text.silent}</p>`
        : keyed(
            JSON.stringify(calls.slice(-SHOWN_CALLS)),
            html`<ol reversed>
              ${lines}
            </ol>`,
          )
    }
    ${isSlowed ? html`<span class="slowed" aria-hidden="true">${icon('slow')} ${slowMotion}</span>` : nothing}
  </div>`;
}

/** Renders one call. If `usesBoth` is true, another algorithm is in use, so Raft reads are labelled with their algorithm. */
function lineOf(call: ClientCall, room: number, usesBoth: boolean): unknown {
  const { kind, key, value, answer } = call;
  const what =
    kind === 'write'
      ? fitLabel(writeLabel(key, value), room)
      : kind === 'invoke'
        ? fitLabel(key, room)
        : shortKey(key);
  const asked = text.asked(call, what);
  const isLabelled = !hasLog(call.algorithm) || (usesBoth && kind !== 'write');
  const isValue = kind !== 'write' && answer?.outcome === 'ok' && !(kind === 'invoke' && value === '');
  const told =
    answer === null
      ? text.waits
      : isValue
        ? value === null
          ? text.absent
          : shortValue(value)
        : answer.outcome;
  return html`<li>
    <span>${isLabelled ? text.withAlgorithm(call.algorithm, asked) : asked}</span>
    <b class=${answer === null ? 'soft' : isValue ? '' : TONES[answer.outcome]}>${text.told(told)}</b>
  </li>`;
}

/** Animates the client's latest request travelling to its member, once per request. */
export function request({ calls, figures, host }: StageScene): unknown {
  const call = calls.at(-1);
  const place = figures.find(({ name }) => name === call?.at)?.place;
  if (call?.answer !== null || place === undefined) return nothing;
  const label =
    call.kind === 'write'
      ? pillLabel(writeLabel(call.key, call.value), host.room)
      : call.kind === 'invoke'
        ? pillLabel(call.key, host.room)
        : asksFor(shortKey(call.key));
  const style = `${positionOf(edgeOf(place, CLIENT))}; --from-x: ${CLIENT.x}; --from-y: ${CLIENT.y}`;
  return keyed(
    call.askedAt,
    html`<span class="request pill write termless" style=${style} aria-hidden="true"
      ><bdi>${label}</bdi></span
    >`,
  );
}

export const clientStyles = css`
  .client {
    position: relative;
    display: flex;
    align-items: center;
    gap: 0.4em;
  }
  .algorithms {
    display: flex;
    border-radius: 1.1em;
    background: color-mix(in oklab, var(--ink) 8%, var(--ground));
    font-size: 0.9em;
    font-weight: 600;
  }
  .algorithms button {
    block-size: max(24px, 2.1em);
    padding-inline: 0.75em;
    border: 0;
    border-radius: inherit;
    background: none;
  }
  .algorithms [aria-pressed='true'] {
    background: var(--ink);
    color: var(--surface);
    forced-color-adjust: none;
  }
  .calls {
    flex: 1;
    min-inline-size: 0;
    display: flex;
    align-items: center;
    gap: 0.5em;
    block-size: 100%;
    font-size: 0.9em;
    white-space: nowrap;
  }
  .calls strong,
  .calls li {
    padding: 0 0.7em;
    border-radius: 1.1em;
    line-height: 2.1;
  }
  .calls strong {
    background: color-mix(in oklab, var(--ink) 8%, var(--ground));
    font-weight: 600;
  }
  .calls p {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* Whole calls only: those that do not fit go to a second line, which is cut off. */
  .calls ol {
    display: flex;
    flex: 1;
    flex-flow: row-reverse wrap;
    justify-content: flex-end;
    gap: 1em 0.3em;
    min-inline-size: 0;
    block-size: 2.1em;
    overflow: clip;
  }
  .calls li {
    display: flex;
    gap: 0.3em;
    max-inline-size: 100%;
    color: var(--ink-soft);
  }
  .calls li > * {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* A long call leaves room for its answer. */
  .calls li b {
    flex: none;
    max-inline-size: 33cqi;
  }
  .calls li:first-child {
    background: var(--surface);
    box-shadow: inset 0 0 0 1px var(--line);
    color: var(--ink);
  }
  .slowed {
    position: absolute;
    inset: 130% 0 auto auto;
    color: var(--ink-soft);
  }
  @container (width < 34rem) {
    .calls {
      gap: 0.25em;
    }
    .calls li {
      padding-inline: 0.4em;
    }
    .client:has(.algorithms) .calls:has(li) strong span {
      display: none;
    }
  }
`;

/** Chooses the algorithm of the stage and of the client. Within a lesson, it changes only the stage. */
export function algorithmSwitch({ host, choice, picture, algorithm }: StageScene): unknown {
  const hasRegisters = picture.live.nodes.some(({ detail }) => detail.registers !== undefined);
  const isFixed = picture.simulated !== undefined && !hasRegisters && picture.simulated.module === undefined;
  if (host.algorithm === null || isFixed) return nothing;
  const choose = (detail: Algorithm): void => {
    if (host.sentence !== '') choice.showAlgorithm(detail);
    else host.dispatchEvent(new CustomEvent('tabraft-algorithm', { detail, bubbles: true, composed: true }));
  };
  const button = (one: Algorithm): unknown =>
    html`<button
      aria-pressed=${one === algorithm ? 'true' : 'false'}
      title=${text.aboutAlgorithms[one]}
      @click=${() => choose(one)}
    >
      ${algorithmName(one)}
    </button>`;
  return html`<div class="algorithms" role="group" aria-label=${text.name}>
    ${algorithmsIn(picture).map(button)}
  </div>`;
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-algorithm': CustomEvent<Algorithm>;
  }
}
