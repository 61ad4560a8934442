import type { Bounds } from '../../explore/explore.ts';
import type { MemberId } from '../../../src/core/common/ids.ts';
import type { Configuration, Member } from '../../../src/core/raft/log-entry.ts';
import type { TestName } from '../../../src/harness/engine/catalog.ts';
import type { RuleName } from '../solution/adapter.ts';

/** An unsafe result allows too much. A result that stalls refuses what Raft needs to make progress. */
export type Judgement = 'correct' | 'unsafe' | 'stalls';

export interface ResultType {
  readonly description: string;
  readonly matches: (result: unknown) => boolean;
}

/** A search that shows the consequence of a typical mistake. */
export interface Search extends Pick<Bounds, 'members' | 'operations' | 'slow'> {
  /** Restricts a long scenario to the events that this accepts. See `labelOf` in evidence/counterexample.ts. */
  readonly only?: RegExp;
  /** Each AppendEntries request carries at most one entry. */
  readonly sendsSingleEntries?: true;
}

/** A rule that the student writes, and how to check it. */
export interface Task<Args extends unknown[] = unknown[], Result = unknown> {
  readonly name: RuleName;
  readonly section: string;
  readonly parameters: readonly string[];
  readonly returns: ResultType;
  /** The arguments to try. They omit those that Raft never produces, because correct rules can differ there. */
  readonly cases: readonly Args[];
  /** The built-in rule, with the template's parameters. */
  shipped(...args: Args): Result;
  /** Needed only if `compare` with the built-in rule's result is not the whole verdict. */
  judge?(result: Result, args: Args): Judgement;
  /** Says what is wrong with this call, given that `judge` has rejected its result. */
  explain(result: Result, args: Args): string;
  /** The property that an unsafe result violates. */
  readonly safety: string;
  /** What cannot happen if a result stalls. */
  readonly liveness: string;
  readonly searches: readonly Search[];
  /**
   * The scenarios in real tabs that provoke a mistake in this rule. No scenario changes the membership, so the rules of
   * that stage have none.
   */
  readonly scenarios: readonly TestName[];
  /** The tests in tests/paper that concern this rule, and that every correct version of it passes. */
  readonly claims: { readonly file: string; readonly titles: RegExp };
}

export const BOOLEAN: ResultType = {
  description: 'true or false',
  matches: (result) => typeof result === 'boolean',
};
export const INDEX: ResultType = { description: 'an integer', matches: Number.isInteger };

/** Judges a result that is unsafe above the built-in rule's result, and stalls below it. True is above false. */
export function compare<Result extends number | boolean>(result: Result, expected: Result): Judgement {
  if (result === expected) return 'correct';
  return result > expected ? 'unsafe' : 'stalls';
}

/** `result` must have the task's result type. */
export function judge(task: Task, result: unknown, args: unknown[]): Judgement {
  return task.judge?.(result, args) ?? compare(result as number, task.shipped(...args) as number);
}

export const listOf = (items: readonly string[]): string => new Intl.ListFormat('en').format(items);

/** For example, "2 of 3 voters granted a vote, and a majority is 2 or more." */
export function tally(count: number, voters: number, deed: string): string {
  const all = voters === 1 ? '1 voter' : `${voters} voters`;
  return `${count} of ${all} ${deed}, and a majority is ${Math.floor(voters / 2) + 1} or more.`;
}

/** Like `tally`, and names the servers that do not count. */
export function tallyOf(servers: readonly MemberId[], voters: readonly MemberId[], deed: string): string {
  const others = servers.filter((id) => !voters.includes(id));
  const counted = tally(servers.length - others.length, voters.length, deed);
  if (others.length === 0) return counted;
  return `${counted} ${listOf(others)} ${others.length === 1 ? 'is not a voter' : 'are not voters'}.`;
}

/** Every way to pick one item from each list. */
export function combinations<Items extends unknown[]>(
  ...lists: { [At in keyof Items]: readonly Items[At][] }
): Items[] {
  let rows: unknown[][] = [[]];
  for (const list of lists) rows = rows.flatMap((row) => list.map((item) => [...row, item]));
  return rows as Items[];
}

export function subsetsOf(ids: readonly MemberId[]): MemberId[][] {
  return combinations<MemberId[][]>(...ids.map((id) => [[], [id]])).map((picks) => picks.flat());
}

export const idsOf = (letters: string): MemberId[] => Array.from(letters) as MemberId[];

/** The usual size comes first, because the report shows the first wrong call. */
export const CLUSTERS = ['ABC', 'ABCD', 'ABCDE', 'AB', 'A'].map(idsOf);

export function configurationOf(voters: MemberId[], oldVoters?: MemberId[]): Configuration {
  const memberOf = (id: MemberId): Member => ({ id, name: id, kind: 'voter' });
  return { members: voters.map(memberOf), outgoing: oldVoters?.map(memberOf) ?? null, namesAssigned: 0 };
}
