import type { DrawnFault } from '../../../../instruments/check/picture.ts';
import { entriesOf, type Entry, type TabState } from './entries.ts';

type Fault = Pick<DrawnFault, 'kind' | 'label'>;

const OUTAGES = {
  paused: { kind: 'pause', verb: 'paused' },
  crashed: { kind: 'crash', verb: 'crashed' },
  down: { kind: 'crash', verb: 'restarted' },
  closed: { kind: 'reload', verb: 'closed' },
  reloaded: { kind: 'reload', verb: 'reloaded' },
} as const;
/** A member's first start is `opening`, which is no fault. */
type Outage = keyof typeof OUTAGES | 'opening';

interface Member {
  readonly page: string;
  readonly outage: Outage | null;
  readonly faults: readonly string[];
}

/** A change of a member's tab, at a fractional position between the history's events. */
interface Sighting {
  readonly at: number;
  readonly page: string;
  readonly name: string;
  readonly state: TabState;
}

/** The faults that the tabs have recorded. `positions` counts the history's events before each entry. */
export function faultsOf(entries: readonly Entry[], positions: readonly number[]): DrawnFault[] {
  const sightings = sightingsOf(entries, positions);
  const lastPages = new Map(sightings.map(({ name, page }) => [name, page]));
  const members = new Map<string, Member>();
  const open = new Map<string, Fault & { from: number }>();
  const ended: DrawnFault[] = [];
  const update = (name: string, member: Member, at: number): void => {
    members.set(name, member);
    const present = new Map([...members].flatMap(faultsAt).map((fault) => [fault.label, fault]));
    for (const [label, fault] of open) {
      if (present.has(label)) continue;
      ended.push({ ...fault, to: at });
      open.delete(label);
    }
    for (const [label, fault] of present) if (!open.has(label)) open.set(label, { ...fault, from: at });
  };
  for (const { at, page, name, state } of sightings) {
    const before = members.get(name);
    // A page that crashes or unloads may not record its end, and its successor may already be running.
    const isNewPage = before !== undefined && before.page !== page;
    if (isNewPage) update(name, { ...before, outage: 'reloaded' }, at - 0.5 / (entries.length + 1));
    const outage = outageOf(state.node, members.get(name), lastPages.get(name) !== page);
    update(name, { page, outage, faults: state.faults }, at);
  }
  const lasting = [...open.values()].map((fault) => ({ ...fault, to: Infinity }));
  return [...ended, ...lasting].sort((a, b) => a.from - b.from);
}

function outageOf(node: TabState['node'], before: Member | undefined, hasSuccessor: boolean): Outage | null {
  if (node === 'running') return null;
  if (node === 'closed' && hasSuccessor) return 'reloaded';
  if (node !== 'down') return node;
  if (before === undefined) return 'opening';
  // A node that is starting is still in the outage that stopped it.
  return before.outage === null || before.outage === 'paused' ? 'down' : before.outage;
}

function faultsAt([name, { outage, faults }]: [string, Member]): Fault[] {
  const network = faults.map((label): Fault => ({ kind: 'network', label }));
  if (outage === null || outage === 'opening') return network;
  return [...network, { kind: OUTAGES[outage].kind, label: `${name} ${OUTAGES[outage].verb}` }];
}

/** A starting page does not know its member's name yet, so it gets the name that the page records next. */
function sightingsOf(entries: readonly Entry[], positions: readonly number[]): Sighting[] {
  const clusterId = entriesOf(entries, 'started')[0]?.clusterId;
  const names = new Map<string, string>();
  const sightings: Sighting[] = [];
  for (const [index, entry] of [...entries.entries()].reverse()) {
    if (entry.kind !== 'state' || entry.state.clusterId !== clusterId) continue;
    const { page, state } = entry;
    const name = state.name ?? (state.node === 'down' ? names.get(page) : undefined);
    if (name === undefined) continue;
    names.set(page, name);
    sightings.push({
      at: (positions[index] ?? 0) - 1 + (index + 1) / (entries.length + 1),
      page,
      name,
      state,
    });
  }
  return sightings.reverse();
}
