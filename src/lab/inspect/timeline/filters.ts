import { html } from 'lit';
import { MAIN_GROUPS, type Filter } from './rows.ts';
import type { Lane } from './model.ts';
import * as text from '../../texts/timeline.ts';

/** The filter controls for the timeline and its event list. */
export function filters(
  lanes: readonly Lane[],
  { groups, leftOut }: Filter,
  onChange: (filter: Filter) => void,
): unknown {
  const left = leftOut.size + MAIN_GROUPS.filter((group) => !groups.has(group)).length;
  const toggleHeartbeats = (): void => onChange({ groups: toggled(groups, 'heartbeats'), leftOut });
  return html`<div class="filters">
    ${check(text.heartbeats, groups.has('heartbeats'), toggleHeartbeats)}
    <details>
      <summary>${text.filter(left)}</summary>
      <fieldset>
        <legend class="small soft">${text.members}</legend>
        ${lanes.map(({ node, name }) =>
          check(name, !leftOut.has(node), () => onChange({ groups, leftOut: toggled(leftOut, node) })),
        )}
      </fieldset>
      <fieldset>
        <legend class="small soft">${text.events}</legend>
        ${MAIN_GROUPS.map((group) =>
          check(group, groups.has(group), () => onChange({ groups: toggled(groups, group), leftOut })),
        )}
      </fieldset>
    </details>
  </div>`;
}

function check(label: string, isOn: boolean, onToggle: () => void): unknown {
  return html`<label class="check"
    ><input type="checkbox" .checked=${isOn} @change=${onToggle} />${label}</label
  >`;
}

function toggled<T>(set: ReadonlySet<T>, element: T): ReadonlySet<T> {
  const next = new Set(set);
  if (!next.delete(element)) next.add(element);
  return next;
}
