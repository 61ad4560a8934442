import { css, html, nothing, svg } from 'lit';
import type { FaultRule } from '../../model/api.ts';
import type { Preset } from '../../../instruments/proxy/presets.ts';
import { linkState } from '../../../instruments/proxy/rules.ts';
import { offerOf, type PresetOffer } from './preset-offer.ts';

interface Dot {
  readonly name: string;
  readonly x: number;
  readonly y: number;
}

/** The maximum number of members that fit in the picture. */
const MAX_DOTS = 5;
const EXAMPLE = ['A', 'B', 'C'];

export const pictureStyles = css`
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
export function presetPicture(preset: Preset, offer: PresetOffer, members: readonly string[]): unknown {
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
