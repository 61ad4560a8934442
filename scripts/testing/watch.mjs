// npm run test:watch. It runs the quick tests first. After a change, it runs each affected file of any group in Node.

import { parseCLI, startVitest } from 'vitest/node';
import { GROUPS, QUICK_GROUPS } from './groups.mjs';

const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)]);
// Vitest runs the files that the user names, and later only these.
const standalone = filter.length === 0;
const vitest = await startVitest('test', filter, {
  project: Object.keys(GROUPS),
  ...options,
  watch: true,
  standalone,
});
if (standalone) {
  await start();
  // A change of the configuration makes Vitest forget all imports.
  vitest.onAfterSetServer(() => void start());
}

async function start() {
  const files = await vitest.globTestSpecifications();
  const quick = files.filter(({ project }) => QUICK_GROUPS.includes(project.name));
  for (const { project, moduleId } of files.filter((file) => !quick.includes(file)))
    await loadImports(project.vite.environments.ssr, moduleId);
  await vitest.rerunTestSpecifications(quick, true);
}

/** The watcher follows Vite's module graph, which otherwise has only the imports of files that have run. */
async function loadImports(environment, url) {
  const known = await environment.moduleGraph.getModuleByUrl(url);
  if (known?.transformResult) return;
  const { deps = [], dynamicDeps = [] } = await environment.transformRequest(url);
  for (const imported of [...deps, ...dynamicDeps])
    if (imported.startsWith('/') && !imported.includes('/node_modules/'))
      await loadImports(environment, imported);
}
