import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { ActionEvent } from '../../../common/action.ts';
import { canHeal } from './can-heal.ts';
import { sentenceFor, type Sentence } from './sentence.ts';
import type { StageScene } from '../common/scene.ts';
import { summaryOf } from '../../findings/summary.ts';
import * as belowText from '../../texts/ring/below.ts';
import { nobody } from '../../texts/ring/ring.ts';
import * as text from '../../texts/stage/summary.ts';

/** The summary sentence and one button, which returns to the present or heals all faults. */
export function top(scene: StageScene): unknown {
  const { head, tail } = sentenceOf(scene);
  const isViolated = scene.picture.live.marks !== undefined;
  // Create new DOM nodes when the sentence changes, or the browser counts its second half as a layout shift.
  return html`<p class="say" aria-live=${isViolated ? 'polite' : 'off'}>
      ${keyed(head + tail, html`<strong>${head}</strong> <span class=${isViolated ? 'bad' : 'soft'}>${tail}</span>`)}
    </p>
    ${buttonOf(scene)}`;
}

function sentenceOf(scene: StageScene): Sentence {
  const { figures, links, moment, algorithm, host, picture } = scene;
  // Hold back the headline during slow motion, because it could reveal the write's result early.
  if (host.headline !== null && !scene.isSlowed) return { head: host.headline, tail: '' };
  if (figures.length === 0)
    return scene.isPast ? { head: nobody, tail: '' } : { head: text.starting, tail: text.looksForCluster };
  if (figures.some(({ kind, isUnobserved }) => kind === 'voter' && isUnobserved === true))
    return { head: text.unobserved, tail: text.whyUnobserved };
  const summary = summaryOf({ figures, links, rules: moment.rules, algorithm, seats: host.seats });
  const { head, tail } = sentenceFor(summary, figures, host.self);
  if (picture.live.marks !== undefined) return { head, tail: belowText.marked(picture.live.marks) };
  if (scene.isHeld) return { head, tail: belowText.isHeld };
  const isHealthy = summary.outlook.kind === 'agree' || summary.outlook.kind === 'catching-up';
  return { head, tail: scene.isSlowed && isHealthy ? text.writing : tail };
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
