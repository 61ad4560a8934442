import { transformSync } from 'esbuild';
import { compile, compileModule } from 'svelte/compiler';
import { compileScript, parse } from 'vue/compiler-sfc';
import { recipeText } from './recipes.ts';

export const FRAMEWORKS = ['Vue', 'Svelte'] as const;

const FILES = {
  Vue: ['use-room.ts', 'Shifts.vue', 'App.vue'],
  Svelte: ['use-room.svelte.ts', 'Shifts.svelte', 'App.svelte'],
};

const MOUNTS = {
  Vue: `import { createApp } from 'vue';
    import App from './App.vue';
    export function mountApp() {
      const app = createApp(App);
      app.mount(document.body);
      return () => app.unmount();
    }`,
  Svelte: `import { mount, unmount } from 'svelte';
    import App from './App.svelte';
    export function mountApp() {
      const app = mount(App, { target: document.body });
      return () => unmount(app);
    }`,
};

function compileFile(file: string, code: string): string {
  if (file.endsWith('.vue'))
    return compileScript(parse(code).descriptor, { id: file, inlineTemplate: true }).content;
  if (!file.includes('.svelte')) return code;
  const { js, warnings } = file.endsWith('.ts')
    ? compileModule(transformSync(code, { loader: 'ts' }).code, {})
    : compile(code, {});
  if (warnings[0] !== undefined) throw new Error(`${file}: ${warnings[0].message}`);
  return js.code;
}

/** Returns the files of the manual's shift board as plain modules, and a `mount.js` that exports `mountApp`. */
export function compileBoard(framework: (typeof FRAMEWORKS)[number]): Map<string, string> {
  const files = new Map([
    ['mount.js', MOUNTS[framework]],
    ['board.ts', recipeText('board.ts')],
  ]);
  for (const file of FILES[framework]) {
    const code = recipeText(`${framework.toLowerCase()}/${file}`).replace('../board.ts', './board.ts');
    files.set(file.endsWith('.ts') ? file : `${file}.js`, compileFile(file, code));
  }
  return files;
}
