import { html, nothing } from 'lit';
import { shortKey, shortValue, writeLabel } from '../../../common/entry-label.ts';
import type { Phases, RegisterDetail } from '../../../node/contract.ts';
import type { LiveNode } from '../../../view.ts';
import type { Figure } from '../figures.ts';
import type { Cells, Sight } from './sight.ts';
import * as text from '../../texts/ring/registers.ts';

/** In CSS pixels. */
const REGISTER_WIDTH = 62;
const PHASES_WIDTH = { narrow: 136, wide: 250 };

/** Each replica's registers with their tags, and both phases of its newest operation. */
export function registerCells(
  sight: Sight,
  figures: readonly Figure[],
  room: number,
  isWide: boolean,
): Cells {
  const details = figures.flatMap(({ live }) => live?.detail.registers ?? []);
  const asked = sight.calls.flatMap(({ algorithm, key }) => (algorithm === 'abd' ? key : []));
  const held = details.flatMap((detail) => detail.held.map(({ key }) => key));
  const fitting = Math.max(1, Math.floor((room - PHASES_WIDTH[isWide ? 'wide' : 'narrow']) / REGISTER_WIDTH));
  // The keys of the newest calls come first. Then the columns are sorted, so that they stay in place.
  const newest = [...held.sort().reverse(), ...asked.filter((key) => held.includes(key))].reverse();
  const keys = [...new Set(newest)].slice(0, fitting).sort();
  const place = (content: unknown): unknown =>
    html`<span class="place" style="--width: ${REGISTER_WIDTH}px">${content}</span>`;
  return {
    heading: html`${keys.map((key) => place(shortKey(key)))}<span class="phases">${text.phases}</span>`,
    of({ live }) {
      const detail = live?.detail.registers;
      if (detail === undefined) return nothing;
      return html`${keys.map((key) => place(boxOf(sight, detail, key)))}${phasesOf(detail.operation, isWide)}`;
    },
  };
}

function boxOf({ named }: Sight, { held, hasMore }: RegisterDetail, key: string): unknown {
  const register = held.find((one) => one.key === key);
  if (register === undefined) return html`<i class="box none">${hasMore ? text.notKnown : nothing}</i>`;
  const { value, counter } = register;
  const isNamed = named.writes.includes(writeLabel(key, value));
  return html`<i
    class="box write committed ${isNamed ? 'named' : ''}"
    style="--term: ${counter}"
    title=${text.register(register)}
    ><b>${text.tag(register)}</b><bdi>${value === null ? text.deleted : shortValue(value)}</bdi></i
  >`;
}

function phasesOf(operation: Phases | null, isWide: boolean): unknown {
  if (operation === null) return nothing;
  const { storing, outcome } = operation;
  return html`<span class="phases">
    <span class="flight-query ${outcome === null && storing === null ? 'now' : ''}"
      >${text.firstPhase(operation, isWide)}</span
    >
    <span class="flight-store ${outcome === null && storing !== null ? 'now' : ''}"
      >${text.secondPhase(operation, isWide)}</span
    >
  </span>`;
}

export function spokenRegisters({ detail: { registers } }: LiveNode): string {
  const { held = [], operation = null } = registers ?? {};
  const phases =
    operation === null ? [] : [text.firstPhase(operation, true), text.secondPhase(operation, true)];
  return [...held.map(text.register), ...phases].join('. ');
}
