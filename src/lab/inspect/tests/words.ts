import { PRESETS } from '../../../instruments/proxy/presets.ts';
import { algorithmName } from '../../common/names.ts';
import { hasLog } from '../../../harness/cluster/algorithms.ts';
import { capitalized, sentence } from '../../texts/format.ts';
import { countOf, endOf } from '../../../harness/engine/report.ts';
import type { TestView } from '../../model/view.ts';
import * as text from '../../texts/tests.ts';

export interface ShownVerdict {
  readonly kind: keyof typeof text.headlines;
  readonly sentences: readonly string[];
}

/** The verdict at the top of the panel. */
export function shownVerdict(test: TestView | null): ShownVerdict {
  if (test === null) return { kind: 'none', sentences: [text.invitation] };
  const { report } = test;
  const subject = text.subject(titleOf(test.name), algorithmName(test.algorithm));
  if (report === null) return { kind: 'running', sentences: [subject] };
  const kind = endOf(report);
  const error = sentence((report.error ?? '').replace(/^./, (first) => first.toUpperCase()));
  const count = countOf(report);
  const traces =
    hasLog(test.algorithm) && report.traceEvents !== undefined ? [text.invariants(report.traceEvents)] : [];
  switch (kind) {
    case 'cancelled':
      return { kind, sentences: [subject] };
    case 'failed':
      return { kind, sentences: [subject, error] };
    case 'inconclusive':
      return { kind, sentences: [subject, error, text.noBrokenGuarantee] };
    case 'passed':
      if (test.name === 'simulation') return { kind, sentences: [subject, text.noProof] };
      if (report.figures.length > 0) return { kind: 'measured', sentences: [subject, text.answered(count)] };
      return {
        kind,
        sentences: [
          subject,
          report.verdict === null ? text.correct(count) : text.linearizable(count),
          ...traces,
        ],
      };
  }
}

export function titleOf(test: string): string {
  return text.titles[test] ?? test;
}

export function faultName({ kind, member }: { kind: string; member: string | null }): string {
  const preset = PRESETS.find(({ name }) => name === kind);
  if (preset !== undefined) return capitalized(preset.needsName === true ? `${kind} ${member ?? ''}` : kind);
  return text.faults[kind]?.(member ?? '') ?? kind;
}
