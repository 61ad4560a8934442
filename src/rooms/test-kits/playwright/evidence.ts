import { mkdir, writeFile } from 'node:fs/promises';
import type { TestInfo } from '@playwright/test';
import { formatHistory } from '../../../instruments/check/history/history.ts';
import { renderHtml } from '../../../instruments/check/visualize.ts';
import type { Pages } from './pages.ts';

/** Attaches the histories, their diagram and the merged trace to Playwright's report. */
export async function attachEvidence({ session, nemesisRuns }: Pages, info: TestInfo): Promise<void> {
  const attach = async (name: string, contentType: string, content: string): Promise<void> => {
    const path = info.outputPath(name);
    await writeFile(path, content);
    await info.attach(name, { path, contentType });
  };
  const nemeses = nemesisRuns.map(({ seed, injected }) => `{ seed: ${seed} }: ${injected.join(', ')}\n`);
  if (nemeses.length > 0) await attach('nemesis.txt', 'text/plain', nemeses.join(''));
  const histories = session.histories().map((history, at, { length }) => ({
    ...history,
    file: length === 1 ? 'history.jsonl' : `history-${at + 1}.jsonl`,
  }));
  const checked = histories.flatMap(({ file, result }) => (result === null ? [] : { file, result }));
  if (checked.length > 0) await attach('history.html', 'text/html', renderHtml(checked));
  for (const { file, events } of histories) await attach(file, 'application/jsonl', formatHistory(events));
  if (session.traces.size === 0) return;
  await attach('trace.log', 'application/octet-stream', session.mergedTrace());
  // `tabraft monitor` draws the space-time diagram from these files.
  await mkdir(info.outputPath('traces'), { recursive: true });
  for (const [member, trace] of session.traces)
    await writeFile(info.outputPath('traces', `${member}.trace.jsonl`), trace.text());
}
