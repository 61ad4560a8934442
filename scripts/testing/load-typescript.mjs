// For `node --import`: lets Node load the sources as ordinary ES modules. That takes less CPU time than Vitest's module
// runner, which rewrites each import and calls a getter at each use of an imported name.

import { Buffer } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import { transformSync, TsconfigCache } from 'rolldown/utils';

const tsconfig = new TsconfigCache();

process.setSourceMapsEnabled(true);

registerHooks({
  load(url, context, nextLoad) {
    if (!url.endsWith('.ts')) return nextLoad(url, context);
    const file = fileURLToPath(url);
    const { code, map, errors } = transformSync(
      file,
      readFileSync(file, 'utf8'),
      { sourcemap: true },
      tsconfig,
    );
    if (errors.length > 0) throw new SyntaxError(errors[0].message);
    const json = JSON.stringify({ ...map, sources: [url], sourcesContent: undefined });
    const source = `${code}\n//# sourceMappingURL=data:application/json;base64,${Buffer.from(json).toString('base64')}`;
    return { format: 'module', source, shortCircuit: true };
  },
});
