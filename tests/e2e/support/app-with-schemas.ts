import { join } from 'node:path';
import { codeBlocksOf } from '../../../scripts/testing/code-blocks.mjs';

/** The manual's reusable modules, by the name under which the app saves them: a page, and a text in the block. */
const RECIPES = {
  answer: ['guests', 'function answer'],
  'bind-field': ['frameworks', 'function bindField'],
  board: ['frameworks', 'function openBoard'],
  devices: ['guest-recipes', 'function createCode'],
  errors: ['guest-recipes', 'function errorText'],
  lit: ['frameworks', 'function live<'],
  'sign-out': ['library', 'function signOut'],
  svelte: ['frameworks', '$effect.pre'],
  tickets: ['library-reference', 'function showTickets'],
  vue: ['frameworks', 'watchEffect'],
} as const;

const SCHEMAS = `import { z } from 'zod';
export const schemas = {
  'player/': z.object({ score: z.number() }),
  'answers/': z.string(),
  'shift/': z.enum(['open', 'taken']),
  'ticket/': z.string(),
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
import { live } from './recipe-lit.js';
import { signOut } from './recipe-sign-out.js';
import * as svelte from './recipe-svelte.js';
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
    expectNumber(live(host, ${room}, 'player/')()[0].value.score);
    const inVue = vue.useLive(${room}, (replaces) => ${room}.live({ prefix: 'player/', replaces }));
    expectNumber(inVue.value!.entries[0].value.score);
    const inSvelte = svelte.useLive(${room}, (replaces) => ${room}.live({ prefix: 'player/', replaces }));
    expectNumber(inSvelte().entries[0].value.score);
    [${room}.status, vue.useStatus(${room}).value, svelte.useStatus(${room})()].map(statusText);
    await signOut('quiz', ${room});
  }`;
}

/** The two recipes that are not modules of their own need the edits that a reader would make. */
function adapt(name: string, code: string): string {
  if (name === 'tickets')
    return `import { opening } from './recipe-board.js';\nconst { room } = await opening;\n${code}`;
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
  for (const [name, [page, text]] of Object.entries(RECIPES)) {
    const blocks = await codeBlocksOf(join(root, `docs/${page}.md`));
    const block = blocks.find(({ code }) => code.includes(text));
    if (block === undefined) throw new Error(`docs/${page}.md has no code block with "${text}".`);
    files.set(`recipe-${name}.ts`, adapt(name, block.code));
  }
  return files;
}
