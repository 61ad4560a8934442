import type { Plugin } from 'rolldown';

export function buildKitScripts(
  outDir: string,
  plugins?: Plugin[],
): Promise<{ page: string; worker: string }>;
