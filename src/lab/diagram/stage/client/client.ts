import { html, nothing, svg } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { hasLog } from '../../../model/algorithms.ts';
import { icon } from '../../../common/look/icons.ts';
import { fitLabel, shortKey, shortValue, writeLabel } from '../../../common/entry-label.ts';
import type { ClientCall } from '../../../model/view.ts';
import { edgeOf, positionOf } from '../../layout/places.ts';
import type { StageScene } from '../common/scene.ts';
import { CLIENT, pillLabel } from '../traffic/tokens.ts';
import * as text from '../../../texts/stage.ts';
import { asksFor, slowMotion } from '../../../texts/narration.ts';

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
  const what = kind === 'write' ? fitLabel(writeLabel(key, value), room) : shortKey(key);
  const asked = text.asked(call, what);
  const isLabelled = !hasLog(call.algorithm) || (usesBoth && kind !== 'write');
  const isValue = kind !== 'write' && answer?.outcome === 'ok';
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
      : asksFor(shortKey(call.key));
  const style = `${positionOf(edgeOf(place, CLIENT))}; --from-x: ${CLIENT.x}; --from-y: ${CLIENT.y}`;
  return keyed(
    call.askedAt,
    html`<span class="request pill write termless" style=${style} aria-hidden="true"
      ><bdi>${label}</bdi></span
    >`,
  );
}
