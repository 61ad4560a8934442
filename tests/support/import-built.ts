import { rolldown, type Plugin } from 'rolldown';

/** Bundles a module for browsers with a plugin of the package's build, and imports the result. */
export async function importBuilt<M>(input: string, plugin: Plugin): Promise<M> {
  const bundle = await rolldown({ input, platform: 'browser', plugins: [plugin] });
  const { output } = await bundle.generate({ codeSplitting: false });
  await bundle.close();
  const url = `data:text/javascript;base64,${Buffer.from(output[0].code).toString('base64')}`;
  return (await import(/* @vite-ignore */ url)) as M;
}
