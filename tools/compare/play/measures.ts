/**
 * Whom a measure concerns.
 *
 * - `troubled`: the members that the cell's condition affects, and their guests.
 * - `observers`: everybody else, as they receive the values of the troubled.
 * - `others`: everybody else, among themselves.
 */
export type Party = 'troubled' | 'observers' | 'others';

/** Something that a user notices. Less is better. */
export interface Measure {
  readonly party: Party;
  /** The role that notices it, and the role whose values it concerns, such as "writer" or "writer, from guest". */
  readonly who: string;
  /** What the role waits for, or what goes wrong. */
  readonly name: string;
  /** The median or the longest wait in milliseconds, or the number of anomalies. */
  readonly kind: 'median' | 'longest' | 'count';
}

export interface Reading extends Measure {
  readonly value: number;
}

export function idOf({ who, name, kind }: Measure): string {
  return `${who}/${name}/${kind}`;
}

/** What a role has noticed. `from` is the role whose value it concerns. */
export interface Observation {
  readonly role: string;
  readonly name: string;
  readonly from?: string | undefined;
}

/** Collects the waits and anomalies of one run. */
export class Recorder {
  readonly #samples = new Map<string, { readonly measure: Measure; readonly values: number[] }>();

  constructor(private readonly troubledRoles: readonly string[]) {}

  wait(observation: Observation, waitMs: number): void {
    this.#add(observation, 'median', waitMs);
    this.#add(observation, 'longest', waitMs);
  }

  count(observation: Observation): void {
    this.#add(observation, 'count', 1);
  }

  readings(): Reading[] {
    return [...this.#samples.values()].flatMap(({ measure, values }) => {
      if (measure.kind === 'count') return { ...measure, value: values.length };
      // The median of fewer values would only repeat the longest wait.
      if (measure.kind === 'median' && values.length < 3) return [];
      const sorted = values.toSorted((a, b) => a - b);
      const waitMs = sorted.at(measure.kind === 'median' ? sorted.length >> 1 : -1) ?? 0;
      return { ...measure, value: Math.round(waitMs) };
    });
  }

  #add({ role, name, from }: Observation, kind: Measure['kind'], value: number): void {
    const who = from === undefined ? role : `${role}, from ${from}`;
    const measure = { party: this.#partyOf(role, from), who, name, kind };
    const sample = this.#samples.get(idOf(measure)) ?? { measure, values: [] };
    sample.values.push(value);
    this.#samples.set(idOf(measure), sample);
  }

  #partyOf(role: string, from: string | undefined): Party {
    if (this.troubledRoles.includes(role)) return 'troubled';
    return from !== undefined && this.troubledRoles.includes(from) ? 'observers' : 'others';
  }
}
