import { html, nothing } from 'lit';
import { MAIN_GROUPS, MODULE_GROUPS, type Filter, type Group } from './rows.ts';
import type { Lane } from './model.ts';
import * as text from '../../texts/timeline.ts';

/** The filter controls for the timeline and its event list. `types` are the message types of a user's module. */
export function filters(
  lanes: readonly Lane[],
  { groups, leftOut }: Filter,
  { isOfModule, types }: { readonly isOfModule: boolean; readonly types: readonly string[] },
  onChange: (filter: Filter) => void,
): unknown {
  const main = isOfModule
    ? MODULE_GROUPS
    : MAIN_GROUPS.filter((one) => one !== 'states' && one !== 'console');
  const left = leftOut.size + main.filter((group) => !groups.has(group)).length;
  const checkOf = (group: Group, label: string = group): unknown =>
    check(label, groups.has(group), () => onChange({ groups: toggled(groups, group), leftOut }));
  return html`<div class="filters">
    ${isOfModule ? nothing : checkOf('heartbeats', text.heartbeats)}
    ${types.map((type) => checkOf(`custom:${type}`, type))}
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
        ${main.map((group) => checkOf(group))}
      </fieldset>
    </details>
  </div>`;
}

function check(label: string, isOn: boolean, onToggle: () => void): unknown {
  return html`<label class="check"
    ><input type="checkbox" .checked=${isOn} @change=${onToggle} />${label}</label
  >`;
}

export function toggled<T>(set: ReadonlySet<T>, element: T): ReadonlySet<T> {
  const next = new Set(set);
  if (!next.delete(element)) next.add(element);
  return next;
}
