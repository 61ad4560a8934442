import { membersAfter, type RaftMember, type Recording } from '../../../src/lab/counterexample/recording.ts';
import { wordsOf } from '../search/model.ts';

const LEGEND = '(t2: an entry of term 2, *: committed, (t2): not on disk, -: in the snapshot):';

/** Draws the final logs with one row per member and one column per index. ABD has no logs, so it lists the disks. */
export function finalState(recording: Recording): string {
  const members = membersAfter(recording, recording.steps.length);
  const servers = members.filter((member) => member.algorithm === 'raft');
  if (servers.length === 0)
    return ['Final disks:', '', ...members.map(({ name, disk }) => `  ${name}  ${disk}`)].join('\n');
  const lastIndex = Math.max(...servers.map(({ first, log }) => first + log.length - 1));
  const indexes = Array.from({ length: lastIndex }, (_, at) => at + 1);
  const rows = servers.map((server) => [
    server.name,
    ...indexes.map((index) => cellOf(server, index)),
    `${wordsOf(server.role)} in term ${server.term}`,
  ]);
  const heading = `Final logs ${LEGEND}`;
  return [heading, '', ...aligned([['index', ...indexes.map(String)], ...rows])].join('\n');
}

function cellOf({ first, log, commitIndex, durableIndex }: RaftMember, index: number): string {
  if (index < first) return '-';
  const entry = log[index - first];
  if (entry === undefined) return '';
  const cell = `t${entry.term}${index <= commitIndex ? '*' : ''}`;
  return index <= durableIndex ? cell : `(${cell})`;
}

function aligned(rows: readonly (readonly string[])[]): string[] {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) =>
    `  ${row.map((cell, column) => cell.padEnd(widthOf(column))).join('  ')}`.trimEnd(),
  );
}
