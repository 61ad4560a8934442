import { LitElement, css, html, nothing, svg } from 'lit';
import { customElement, property } from 'lit/decorators.js';
import type { FaultRule } from '../../model/api.ts';
import type { Preset } from '../../../instruments/proxy/presets.ts';
import { ActionEvent } from '../../common/action.ts';
import { controls } from '../../common/look/controls.ts';
import { capitalized } from '../../texts/format.ts';
import type { PageView } from '../../model/view.ts';
import * as text from '../../texts/faults.ts';
import { TRANSIENT } from '../../model/script-rules.ts';
import { linkState } from '../../../instruments/proxy/rules.ts';

/** The action that clicking a preset performs. */
type PresetOffer =
  | { readonly kind: 'set'; readonly names: readonly string[]; readonly rules: readonly FaultRule[] }
  | { readonly kind: 'heal'; readonly rules: readonly FaultRule[] }
  | { readonly kind: 'impossible' };

/** Determines what clicking the preset does. `chosen` lists the members that the user has selected. */
export function offerOf(
  preset: Preset,
  { nodes, rules }: Pick<PageView, 'nodes' | 'rules'>,
  chosen: readonly string[],
): PresetOffer {
  const on = rules.filter(({ id }) => id.startsWith(`${preset.name}:`) && !id.endsWith(TRANSIENT));
  if (chosen.length === 0 && on.length > 0) return { kind: 'heal', rules: on };
  const names = chosen.length === 0 ? defaultNames(preset, nodes) : chosen;
  const planned = preset.rules({ names, members: nodes.map(({ name }) => name) });
  if (typeof planned === 'string') return { kind: 'impossible' };
  const same = on.filter((rule) => planned.some(({ id }) => id === rule.id));
  return same.length === planned.length
    ? { kind: 'heal', rules: same }
    : { kind: 'set', names, rules: planned };
}

/** Picks a preset's default targets from the running members, so that the fault has a visible effect. */
function defaultNames(preset: Preset, nodes: PageView['nodes']): string[] {
  const running = nodes.filter(({ state }) => state === 'running').map(({ name }) => name);
  switch (preset.name) {
    case 'isolate':
      return running.slice(-1);
    case 'split':
      return running.slice(0, Math.floor(running.length / 2));
    default:
      return preset.needsName === true ? running.slice(0, 1) : [];
  }
}

interface Dot {
  readonly name: string;
  readonly x: number;
  readonly y: number;
}

/** The maximum number of members that fit in the picture. */
const MAX_DOTS = 5;
const EXAMPLE = ['A', 'B', 'C'];

const pictureStyles = css`
  svg {
    inline-size: 100%;
    block-size: 4.5rem;
    margin-block-end: var(--gap-1);
  }
  circle {
    fill: var(--ink-soft);
  }
  text {
    fill: var(--surface);
    font: 700 10px var(--font);
    text-anchor: middle;
    dominant-baseline: central;
  }
  path {
    fill: none;
    stroke: var(--doubt);
    stroke-width: 2;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  path.open {
    stroke: var(--line-strong);
    stroke-width: 1.5;
  }
  path.cut {
    stroke: var(--bad);
    stroke-dasharray: 0.5 5;
  }
  path.lossy {
    stroke-dasharray: 5 5;
  }
  path.holding {
    stroke-dasharray: 8 4 0.5 4;
  }
  path.slow {
    stroke-width: 2.5;
  }
`;

/** Draws the preset's rules on the cluster's members. Where that is not possible, it draws an example without names. */
function presetPicture(preset: Preset, offer: PresetOffer, members: readonly string[]): unknown {
  if (offer.kind !== 'impossible' && members.length > 1 && members.length <= MAX_DOTS)
    return picture(members, offer.rules, true);
  const example = offerOf(
    preset,
    { nodes: EXAMPLE.map((name) => ({ name, state: 'running' })), rules: [] },
    [],
  );
  return picture(EXAMPLE, example.kind === 'set' ? example.rules : [], false);
}

function picture(members: readonly string[], rules: readonly FaultRule[], hasNames: boolean): unknown {
  const dots = dotsOf(members);
  return html`<svg viewBox="-48 -32 96 64" aria-hidden="true">
    ${dots.flatMap((one, at) => dots.slice(at + 1).map((other) => line(one, other, rules)))}
    ${dots.map(
      ({ name, x, y }) => svg`<circle cx=${x} cy=${y} r="8" />
        ${hasNames ? svg`<text x=${x} y=${y}>${name.charAt(0)}</text>` : nothing}`,
    )}
  </svg>`;
}

/** Places the members clockwise from the top, and stretches them to the picture's height. */
function dotsOf(members: readonly string[]): Dot[] {
  const step = (2 * Math.PI) / members.length;
  const depth = 1 - Math.cos(step * Math.floor(members.length / 2));
  return members.map((name, at) => ({
    name,
    x: 36 * Math.sin(at * step),
    y: (46 * (1 - Math.cos(at * step))) / depth - 23,
  }));
}

/** A link that is cut in one direction has an arrow in the direction that still works. */
function line(one: Dot, other: Dot, rules: readonly FaultRule[]): unknown {
  const there = linkState(rules, one.name, other.name).state;
  const back = linkState(rules, other.name, one.name).state;
  const path = `M${one.x} ${one.y}L${other.x} ${other.y}`;
  if ((there === 'cut') === (back === 'cut'))
    return svg`<path class=${there === 'open' ? back : there} d=${path} />`;
  const degrees =
    (180 * Math.atan2(other.y - one.y, other.x - one.x)) / Math.PI + (there === 'cut' ? 180 : 0);
  const middle = `${(one.x + other.x) / 2} ${(one.y + other.y) / 2}`;
  return svg`<path d=${path} /><path d="M-3 -4L3 0L-3 4" transform="translate(${middle}) rotate(${degrees})" />`;
}

/** Shows each preset as a picture. Clicking a preset applies it, and clicking again heals it. */
@customElement('tabraft-presets')
export class Presets extends LitElement {
  @property({ attribute: false }) presets: readonly Preset[] = [];
  @property({ attribute: false }) rules: FaultRule[] = [];
  @property({ attribute: false }) nodes: PageView['nodes'] = [];
  /** The members that the user has ticked. */
  @property({ attribute: false }) chosen: readonly string[] = [];

  static override readonly styles = [
    controls,
    pictureStyles,
    css`
      :host {
        display: grid;
        grid-template-columns: repeat(3, minmax(0, 1fr));
        gap: var(--gap-2);
      }
      button {
        display: flex;
        flex-direction: column;
        gap: 0.125rem;
        padding: var(--gap-2);
        border: 1px solid var(--line);
        border-radius: var(--radius);
        background: var(--surface);
        color: inherit;
        font: 0.8125rem/1.25 var(--font);
        align-items: center;
        overflow-wrap: anywhere;
        cursor: pointer;
        touch-action: manipulation;
      }
      button:hover {
        border-color: var(--line-strong);
      }
      button[aria-pressed='true'] {
        padding: calc(var(--gap-2) - 1px);
        border: 2px solid var(--bad);
      }
      button:disabled {
        cursor: not-allowed;
        opacity: 0.5;
      }
      strong {
        font-weight: 650;
      }
    `,
  ];

  override render(): unknown {
    const members = this.nodes.map(({ name }) => name);
    return this.presets.map((preset) => {
      const offer = offerOf(preset, this, this.chosen);
      const need = this.chosen.length === 0 ? text.needsMembers : text.needsOtherChoice;
      return html`<button
        title=${preset.about}
        aria-pressed=${offer.kind === 'heal'}
        ?disabled=${offer.kind === 'impossible'}
        @click=${() => this.#take(preset, offer)}
      >
        ${presetPicture(preset, offer, members)}
        <strong>${capitalized(preset.name)}</strong>
        <span class="soft">${offer.kind === 'impossible' ? need : text.hints[preset.name]}</span>
      </button>`;
    });
  }

  #take({ name }: Preset, offer: PresetOffer): void {
    if (offer.kind === 'set')
      this.dispatchEvent(new ActionEvent({ kind: 'preset', preset: name, names: offer.names }));
    if (offer.kind === 'heal')
      for (const { id } of offer.rules) this.dispatchEvent(new ActionEvent({ kind: 'clear-rule', id }));
  }
}
