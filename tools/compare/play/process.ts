// The child process that plays cells. Its arguments are the bundles of its release and of the baseline.

import { pathToFileURL } from 'node:url';
import type { Reading } from './measures.ts';
import { play, type Cell } from './play.ts';
import type { Release } from './release-tab.ts';

export interface PlayRequest {
  readonly cell: Cell;
  readonly seed: number;
}

export type Outcome =
  | { readonly type: 'played'; readonly readings: readonly Reading[] }
  | { readonly type: 'failed'; readonly reason: string };

export interface PlayReply {
  readonly outcome: Outcome;
  readonly cpuMs: number;
}

const [releaseFile = '', baselineFile = ''] = process.argv.slice(2);

function load(file: string): Promise<Release> {
  return import(pathToFileURL(file).href) as Promise<Release>;
}

async function outcomeOf({ cell, seed }: PlayRequest): Promise<Outcome> {
  try {
    const release = await load(releaseFile);
    const baseline = cell.mix === undefined ? release : await load(baselineFile);
    return { type: 'played', readings: await play(cell, seed, release, baseline) };
  } catch (error) {
    return { type: 'failed', reason: String(error) };
  }
}

async function answer(request: PlayRequest): Promise<void> {
  const start = process.cpuUsage();
  const outcome = await outcomeOf(request);
  const { user, system } = process.cpuUsage(start);
  process.send?.({ outcome, cpuMs: (user + system) / 1000 } satisfies PlayReply);
}

process.on('message', (request: PlayRequest) => void answer(request));
process.on('disconnect', () => process.exit());
