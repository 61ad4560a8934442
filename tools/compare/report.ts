import { plural } from '../../src/shared/text/plural.ts';
import type { Measure, Party } from './play/measures.ts';
import { mediansOf, type Change } from './statistics.ts';
import { labelOf, type Finding, type Label, type Verdict } from './verdict.ts';

const HEADINGS: Record<Party, string> = {
  others: 'others (everybody else)',
  observers: 'observers (everybody else, receiving from the troubled)',
  troubled: 'troubled (the member with the trouble, and its guests)',
};

const LABELS: readonly Label[] = ['worse', 'not compared', 'unconfirmed', 'accepted', 'not worse'];

/** Returns the lines about a cell. Without `showsAll`, a cell that is not worse has none. */
export function describeCell(name: string, verdict: Verdict, showsAll: boolean): string[] {
  const label = labelOf(verdict);
  if (verdict.type === 'failed')
    return [`${name}: ${label}`, `  The ${verdict.side} could not run: ${verdict.reason}`];
  if (label === 'not worse' && !showsAll) return [];
  const { findings, before, after } = verdict;
  const lines = [`${name}: ${label} (${plural(after.length, 'seed')})`];
  for (const [party, heading] of Object.entries(HEADINGS)) {
    const isOfParty = (measure: Measure): boolean => measure.party === party;
    const rows = showsAll
      ? mediansOf(before, after).filter(isOfParty).map(describeChange).sort()
      : describeFindings(findings.filter(isOfParty));
    if (rows.length > 0) lines.push(`  ${heading}`, ...rows.map((row) => `    ${row}`));
  }
  const reasons = new Set(findings.flatMap(({ tradeOff }) => tradeOff?.why ?? []));
  return [...lines, ...[...reasons].map((why) => `  Accepted: ${why}`)];
}

/** Returns one line per name, for the role that is affected most. Anomalies come first. */
function describeFindings(findings: readonly Finding[]): string[] {
  const sorted = findings.toSorted(
    (a, b) =>
      Number(b.isConfirmed) - Number(a.isConfirmed) ||
      Number(b.kind === 'count') - Number(a.kind === 'count') ||
      b.after - b.before - (a.after - a.before),
  );
  return sorted
    .filter((finding) => finding === sorted.find(({ name }) => name === finding.name))
    .map((finding) => {
      if (finding.tradeOff !== undefined) return `${describeChange(finding)}, accepted`;
      return finding.isConfirmed ? describeChange(finding) : `${describeChange(finding)}, unconfirmed`;
    });
}

function describeChange({ name, who, kind, before, after }: Change): string {
  const values =
    kind === 'count'
      ? `${before} -> ${after} times`
      : `${kind} ${Math.round(before)} -> ${Math.round(after)} ms`;
  return `"${name}" (${who}): ${values}`;
}

export function describeTotals(labels: readonly Label[]): string {
  const counts = LABELS.map((label) => `${labels.filter((each) => each === label).length} ${label}`);
  return `${plural(labels.length, 'cell')}: ${counts.join(', ')}.`;
}
