import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';

/** The manual's reusable modules, by the name under which the app saves them: a page, and a text in the block. */
const BLOCKS = {
  answer: ['guests', 'function answer'],
  lit: ['frameworks', 'function live<'],
  'sign-out': ['library', 'function signOut'],
} as const;

/** The modules in examples/recipes, by the name under which the app saves them. */
const FILES = {
  'bind-field': 'bind-field.ts',
  board: 'board.ts',
  devices: 'move-device.ts',
  errors: 'guest-texts.ts',
  list: 'load-more.ts',
  svelte: 'svelte/use-room.svelte.ts',
  unattended: 'unattended.ts',
  vue: 'vue/use-room.ts',
};

const SCHEMAS = `import { z } from 'zod';
export const schemas = {
  'player/': z.object({ score: z.number() }),
  'answers/': z.string(),
  'shift/': z.enum(['open', 'taken']),
  title: z.string(),
};`;

const APP = `import type { ReactiveControllerHost } from 'lit';
import { openCluster } from 'tabraft';
import { withActions } from 'tabraft/actions';
import { openGuest } from 'tabraft/guest';
import { answer } from './recipe-answer.js';
import { bindField } from './recipe-bind-field.js';
import { opening } from './recipe-board.js';
import { createCode, redeemCode } from './recipe-devices.js';
import { errorText, statusText } from './recipe-errors.js';
import { showList } from './recipe-list.js';
import { live } from './recipe-lit.js';
import { signOut } from './recipe-sign-out.js';
import * as svelte from './recipe-svelte.js';
import { reloadWhenOutdated } from './recipe-unattended.js';
import * as vue from './recipe-vue.js';
import { schemas } from './schemas.js';

/** Compiles only if the value is a number, and not \`any\`. */
declare function expectNumber<T extends number>(value: T, ...ifAny: 0 extends 1 & T ? [never] : []): void;
declare const host: ReactiveControllerHost, input: HTMLInputElement;

const options = { app: 'quiz', invitation: '', codec: 'json', schemas } as const;
const member = await openCluster(options);
const guest = await openGuest(options);
const { room, actions } = await opening;

${['member', 'guest', 'room'].map(usesOf).join('\n')}

const players = vue.useLive(room, (replaces) => actions.live({ prefix: 'player/', limit: 20, replaces }));
expectNumber(players.value!.entries[0].value.score);
const isPending: boolean = players.value!.pending;
expectNumber(svelte.useLive(room, (replaces) => actions.live({ prefix: 'player/', replaces }))().entries[0].value.score);

const texts = await openCluster({ app: 'texts' });
withActions(texts, { version: 1, actions: { answer, createCode, redeemCode } });
`;

/** Passes a member, a guest, or a room that may be either to each recipe. */
function usesOf(room: string): string {
  return `{
    const { run } = withActions(${room}, { version: 1, actions: { answer, createCode, redeemCode } });
    const code: string = await run('createCode');
    await run('redeemCode', code).catch(errorText);
    bindField(input, { room: ${room}, key: 'title', save: (text) => run('answer', text), onError: errorText });
    expectNumber(live(host, ${room}, 'player/')().entries[0].value.score);
    showList(${room}, { prefix: 'player/' }, ({ entries }) => expectNumber(entries[0].value.score));
    reloadWhenOutdated(${room});
    const inVue = vue.useLive(${room}, (replaces) => ${room}.live({ prefix: 'player/', replaces }));
    expectNumber(inVue.value!.entries[0].value.score);
    const inSvelte = svelte.useLive(${room}, (replaces) => ${room}.live({ prefix: 'player/', replaces }));
    expectNumber(inSvelte().entries[0].value.score);
    [${room}.status, vue.useStatus(${room}).value, svelte.useStatus(${room})()].map(statusText);
    await signOut('quiz', ${room});
  }`;
}

/** The board opens its own room, so a reader must add the schemas to it. */
function adapt(name: string, code: string): string {
  if (name !== 'board') return code;
  const withSchemas = code.replace('takeLink() }', "takeLink(), codec: 'json', schemas }");
  return `import { schemas } from './schemas.js';\n${withSchemas}`;
}

/** Returns the files of a TypeScript app that has schemas, and uses the recipes of the manual in `root` together. */
export async function appWithSchemas(root: string): Promise<Map<string, string>> {
  const files = new Map([
    ['schemas.ts', SCHEMAS],
    ['app-with-schemas.ts', APP],
  ]);
  for (const [name, [page, text]] of Object.entries(BLOCKS)) {
    const blocks = await codeBlocksOf(join(root, `docs/${page}.md`));
    const block = blocks.find(({ code }) => code.includes(text));
    if (block === undefined) throw new Error(`docs/${page}.md has no code block with "${text}".`);
    files.set(`recipe-${name}.ts`, block.code);
  }
  for (const [name, file] of Object.entries(FILES))
    files.set(`recipe-${name}.ts`, adapt(name, await readFile(join(root, 'examples/recipes', file), 'utf8')));
  return files;
}
