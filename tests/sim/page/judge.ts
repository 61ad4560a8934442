import type { Instruction } from '../../../src/core/kv/instruction.ts';
import { electorates } from '../../../src/core/raft/configuration.ts';
import { labelsOf } from '../../../src/lab/common/entry-label.ts';
import { momentOf } from '../../../src/lab/playback/moments.ts';
import { figuresOf, placesOf, type Figure } from '../../../src/lab/diagram/layout/places.ts';
import { drawnLinks } from '../../../src/lab/diagram/layout/links.ts';
import {
  copyClaimOf,
  writeClaimOf,
  type CopyClaim,
  type WriteClaim,
} from '../../../src/lab/diagram/findings/columns.ts';
import { summaryOf, type Summary } from '../../../src/lab/diagram/findings/summary.ts';
import type { LabStatus } from '../../../src/lab/node/contract.ts';
import { describeEntry } from '../../../src/lab/node/log-view.ts';
import { isAway } from '../../../src/lab/model/view.ts';
import type { LabTab } from './lab-tab.ts';
import type { Lab } from './lab.ts';

export const KEYS = ['x', 'y'];

interface Claims extends Summary {
  readonly members: readonly (Figure & CopyClaim)[];
  readonly write: WriteClaim | null;
}

interface StoredWrite {
  readonly index: number;
  readonly term: number;
  readonly key: string;
  readonly value: string;
}

/** What the stage of this tab claims, from the functions that it draws from. */
export function claimsOf({ controller: { view } }: LabTab): Claims {
  const { live, rules, targetVoters: seats } = view;
  const moment = momentOf(view, 0);
  const figures = figuresOf(moment, placesOf(moment.members, seats, { width: 56, height: 26 }));
  return {
    ...summaryOf({ figures, links: drawnLinks(moment, figures), rules, seats, algorithm: 'raft' }),
    members: figures.map((figure) => ({ ...figure, ...copyClaimOf(figure, live) })),
    write: writeClaimOf(figures, live, labelsOf(live.entries)),
  };
}

/** Compares the claims of all tabs with the nodes in their workers, and with the disks. */
export class Judge {
  /** The entry that each tab has last shown as committed. */
  readonly #committed = new Map<LabTab, string>();
  /** The highest index that each member has applied in any of its runs. */
  readonly #applied = new Map<string, number>();

  constructor(private readonly lab: Lab) {}

  problems(): string[] {
    const nodes = this.lab.tabs.flatMap(({ truth }) => truth ?? []);
    return this.lab.tabs.flatMap((tab, at) => {
      const claims = claimsOf(tab);
      // A tab that has not joined claims nothing.
      if (claims.members.length === 0) return tab.truth?.name ? [`tab ${at} shows no member`] : [];
      const found = [
        ...this.#aboutNodes(claims, nodes),
        ...claims.members.flatMap((member) => [...this.#aboutCopy(member, nodes)]),
        ...this.#aboutWrite(tab, claims),
      ];
      return found.map((problem) => `tab ${at}: ${problem}`);
    });
  }

  *#aboutNodes({ members, lead }: Claims, nodes: readonly LabStatus[]): Iterable<string> {
    for (const { id, name, state, role, live } of members) {
      const node = nodes.find(({ memberId }) => memberId === id);
      const truth = node === undefined ? 'away' : node.paused ? 'paused' : 'running';
      if ((isAway(state) ? 'away' : state) !== truth) yield `${name} shows as ${state}, and is ${truth}`;
      else if (node !== undefined && (role !== node.role || live?.term !== node.term))
        yield `${name} shows as ${role} of term ${live?.term}, and is ${node.role} of term ${node.term}`;
    }
    const leaders = nodes.filter(({ role, paused }) => role === 'leader' && !paused);
    const said = lead.kind === 'leaders' ? lead.names : 'name' in lead ? [lead.name] : [];
    const names = leaders.map(({ name }) => name ?? '').sort();
    if ([...said].sort().join() !== names.join())
      yield `"${said.join()}" is said to lead, and "${names.join()}" does`;
    for (const leader of leaders)
      if (rosterOf(leader.members) !== rosterOf(members))
        yield `the members show as ${rosterOf(members)}, and are ${rosterOf(leader.members)}`;
  }

  *#aboutCopy(
    { id, name, copy, knowledge, isConfirmed, live }: Figure & CopyClaim,
    nodes: readonly LabStatus[],
  ): Iterable<string> {
    const node = nodes.find(({ memberId }) => memberId === id);
    const all = this.#writesOn(id);
    if (node !== undefined && knowledge !== 'seen') yield `${name} runs, and its disk is ${knowledge}`;
    if (copy === undefined) {
      if (node !== undefined && all.length > 0) yield `${name} shows no value, and its disk has one`;
      return;
    }
    if (!KEYS.includes(copy.key)) return;
    const writes = all.filter(({ key }) => key === copy.key);
    const shown = writes.find(({ value }) => value === copy.value);
    const said = `${name} shows ${copy.key} = ${copy.value}`;
    if (copy.value !== null && shown === undefined) yield `${said}, which is not on its disk`;
    if (shown !== undefined && isConfirmed && !this.#isSafe(shown)) yield `${said}, which can still be lost`;
    if (knowledge !== 'seen') return;
    // A node that is cut off between an entry and its commit rightly shows the older value.
    const due = Math.max(
      live?.detail.log.appliedIndex ?? 0,
      this.#applied.get(id) ?? 0,
      node?.appliedIndex ?? 0,
    );
    this.#applied.set(id, due);
    const newer = writes.findLast(({ index }) => index <= due && index > (shown?.index ?? 0));
    if (newer !== undefined) yield `${said}, and its disk has ${newer.value}`;
  }

  *#aboutWrite(tab: LabTab, { write, members }: Claims): Iterable<string> {
    if (write === null) return;
    const { index, label, commit, stored, unseen } = write;
    const term = write.term ?? 0;
    for (const { id, name } of members) {
      const holds = this.lab.browser.storage.diskOf(id)?.holds(index, term) === true;
      if (!unseen.includes(name) && holds !== stored.includes(name))
        yield `${label} is ${holds ? '' : 'not '}on the disk of ${name}, and the stage says otherwise`;
    }
    const entry = `${index} ${term}`;
    const own = members
      .flatMap(({ id }) => this.#writesOn(id))
      .find((one) => one.index === index && one.term === term);
    if (commit === 'pending' && own !== undefined && this.lab.acknowledged.has(own.value))
      yield `${label} was acknowledged, and shows as not committed`;
    if (commit === 'committed') {
      this.#committed.set(tab, entry);
      if (!this.#isSafe({ index, term })) yield `${label} shows as committed, and can still be lost`;
    } else if (this.#committed.get(tab) === entry) yield `${label} no longer shows as committed`;
  }

  /** A committed entry is on the disks of a majority of the voters that its log names before it. */
  #isSafe({ index, term }: Pick<StoredWrite, 'index' | 'term'>): boolean {
    const { storage } = this.lab.browser;
    const holders = storage.members.filter((id) => storage.diskOf(id)?.holds(index, term));
    const entries = storage.diskOf(holders[0] ?? '')?.image.entries ?? [];
    const last = entries.findLast(
      (entry) => entry.index < index && entry.payload.kind === 'configuration',
    )?.payload;
    if (last?.kind !== 'configuration') return holders.length > 0;
    return electorates(last.configuration).some(
      (voters) => 2 * voters.filter((id) => holders.includes(id)).length > voters.length,
    );
  }

  /** The user's writes on a member's disk. */
  #writesOn(memberId: string): StoredWrite[] {
    const entries = this.lab.browser.storage.diskOf(memberId)?.image.entries ?? [];
    const writes = entries.map(describeEntry).flatMap(({ index, term, kind, data }) => {
      const [first] = kind === 'transaction' ? (data as Instruction[]) : [];
      if (first?.op !== 'SET' || first.val === null || !KEYS.includes(first.key)) return [];
      return { index, term, key: first.key, value: first.val };
    });
    // A session applies only the first copy of a repeated command.
    return writes.filter((write) => write === writes.find(({ value }) => value === write.value));
  }
}

function rosterOf(members: readonly Pick<Figure, 'name' | 'kind'>[]): string {
  return members.map(({ name, kind }) => `${name} (${kind})`).join(', ');
}
