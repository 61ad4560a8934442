import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { ActionEvent } from '../../../common/action.ts';
import { canHeal } from './can-heal.ts';
import { recentElection } from './recent-election.ts';
import { sentenceFor, type Sentence } from './sentence.ts';
import type { StageScene } from '../common/scene.ts';
import { summaryOf } from '../../findings/summary.ts';
import { violated } from '../../../simulated/texts/player.ts';
import { replay } from '../../texts/playback/bar.ts';
import * as belowText from '../../texts/ring/below.ts';
import { nobody } from '../../texts/ring/ring.ts';
import * as text from '../../texts/stage/summary.ts';

/** The summary sentence, with buttons to replay an election, and to return to the present or heal all faults. */
export function top(scene: StageScene): unknown {
  const { marks } = scene.picture.live;
  const isViolated = marks !== undefined;
  const { head, tail: usual } = sentenceOf(scene);
  const tail = isViolated ? violated(marks.invariant, marks.detail) : usual;
  // Create new DOM nodes when the sentence changes, or the browser counts its second half as a layout shift.
  return html`<p class="say" aria-live=${isViolated ? 'polite' : 'off'}>
      ${keyed(head + tail, html`<strong>${head}</strong> <span class=${isViolated ? 'bad' : 'soft'}>${tail}</span>`)}
    </p>
    <div class="offers">${replayButton(scene)}${buttonOf(scene)}</div>`;
}

function sentenceOf(scene: StageScene): Sentence {
  const { figures, links, moment, algorithm, host } = scene;
  // Hold back the headline during slow motion, because it could reveal the write's result early.
  if (host.headline !== null && !scene.isSlowed) return { head: host.headline, tail: '' };
  if (figures.length === 0)
    return scene.isPast ? { head: nobody, tail: '' } : { head: text.starting, tail: text.looksForCluster };
  if (figures.some(({ kind, isUnobserved }) => kind === 'voter' && isUnobserved === true))
    return { head: text.unobserved, tail: text.whyUnobserved };
  const summary = summaryOf({ figures, links, rules: moment.rules, algorithm, seats: host.seats });
  const { head, tail } = sentenceFor(summary, figures, host.self);
  if (scene.isHeld) return { head, tail: belowText.isHeld };
  const isHealthy = summary.outlook.kind === 'agree' || summary.outlook.kind === 'catching-up';
  return { head, tail: scene.isSlowed && isHealthy ? text.writing : tail };
}

function replayButton(scene: StageScene): unknown {
  const { playback, isFixed } = scene.host;
  const election = isFixed ? null : recentElection(scene);
  if (playback === null || election === null) return nothing;
  return html`<button class="tool replay" @click=${() => playback.replay(election)}>${replay}</button>`;
}

function buttonOf({ host, choice, isHeld }: StageScene): unknown {
  if (host.isFixed || host.view === null) return nothing;
  if (isHeld)
    return html`<button class="tool" @click=${() => choice.showPresent()}>${belowText.showPresent}</button>`;
  if (!canHeal(host.view, host.sentence !== '')) return nothing;
  const heal = (): void => {
    // The button disappears after healing, so move focus away first.
    host.renderRoot.querySelector<HTMLElement>('.card')?.focus({ preventScroll: true });
    host.dispatchEvent(new ActionEvent({ kind: 'clear-all-rules' }));
  };
  return html`<button class="tool" @click=${heal}>${text.healAll}</button>`;
}
