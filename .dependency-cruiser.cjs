// The rules for imports. docs/internals/architecture.md has a picture of them.

/** A folder of src imports itself, packages, and of the project only what is named here. */
const only = (folder, allowed, comment) => ({
  name: `${folder}-imports`,
  comment,
  severity: 'error',
  from: { path: `^src/${folder}/` },
  to: { path: '^(src|signaling)/', pathNot: [`^src/${folder}/`, ...allowed] },
});

const never = (name, from, to, comment) => ({ name, comment, severity: 'error', from, to });

const CORE = '^src/core/';
const BASE = '^src/shared/base/';
const CONFIG = '^src/shared/config/(node-config|option-names|parse-url|ticks)\\.ts$';
const FAULT_RULE = '^src/shared/config/fault-rule\\.ts$';
const TEXT = '^src/shared/text/';
const TEXTS = '^src/lab/texts/';
const LAB_MODEL = '^src/lab/(model|playback|node)/';
const TAB = '^src/tab/index\\.ts$';
const LIBRARY = '^src/rooms/library/';
const PROTOCOL = '^signaling/protocol/';
const IN_NODE = ['^src/cli/', '^src/rooms/keeper/', `${LIBRARY}bindings/vite`];

const FOLDERS = [
  never(
    'core-is-pure',
    { path: CORE },
    { pathNot: [CORE, '^node_modules/(fflate|crc-32)/'] },
    'The core decides, the driver acts: no IO, and nothing but itself and what is as pure.',
  ),
  only('shared', [CORE], 'Small parts that the page, the worker and the server share.'),
  only('node', [CORE, BASE, CONFIG], 'An app ships it, so it has no faults, traces or configuration schema.'),
  only('tab', [CORE, BASE, CONFIG, '^src/node/', PROTOCOL], 'An app ships it, like the node.'),
  only('instruments', [CORE, BASE, TEXT, FAULT_RULE, '^src/node/'], 'Plugs faults and traces into a node.'),
  only('harness', ['^src/(core|shared|node|instruments)/', TAB], 'Runs and judges algorithms, anywhere.'),
  only('sim', ['^src/(core|shared|node|instruments|harness)/', TAB], 'Runs nodes without a browser.'),
  only(
    'lab',
    ['^src/(core|shared|node|instruments|harness|sim)/', TAB, PROTOCOL],
    'The lab runs a plain cluster.',
  ),
  never(
    'rooms-are-on-top',
    { path: '^src/', pathNot: ['^src/rooms/', '^src/cli/commands/tabraft\\.ts$'] },
    { path: '^src/rooms/' },
    'The cluster and its lab can be read without the rooms. Only the table of subcommands names the keeper.',
  ),
  never(
    'server-stands-alone',
    { path: '^signaling/' },
    { path: '^src/', pathNot: ['^src/shared/config/', TEXT, '^src/shared/base/backoff\\.ts$'] },
    'The signaling server knows only the configuration schema and a few helpers.',
  ),
  never(
    'checkout-is-not-shipped',
    { path: '^(src|signaling)/' },
    { path: '^(scripts|tests|tools)/' },
    'The package has none of these. A tool that needs a build gets it from its entry in scripts/tools.',
  ),
  never('scripts-stand-alone', { path: '^scripts/' }, { path: '^(tests|tools)/' }),
  never(
    'tools-use-no-tests',
    { path: '^tools/' },
    { path: '^tests/', pathNot: ['^tests/sim/', '^tests/fixtures/algorithms/'] },
    'Only the workloads of rooms and the wrong algorithms are also measured.',
  ),
];

/** What each bundle of the package may contain. */
const BUNDLES = [
  only(
    'rooms/library',
    [CORE, BASE, CONFIG, TEXT, '^src/(node|tab)/', PROTOCOL, '^signaling/index\\.ts$'],
    'An app ships it, so it has no instruments.',
  ),
  only(
    'rooms/library/worker',
    [CORE, BASE, CONFIG, TEXT, '^src/node/', `${LIBRARY}(contract|rollbacks)/`],
    'A worker has no page.',
  ),
  only(
    'rooms/library/actions',
    [`${LIBRARY}(index|guest|addon)\\.ts$`],
    'An add-on uses the public entry and the seam.',
  ),
  only(
    'rooms/library/bindings',
    [`${LIBRARY}(index|guest|binding|actions/index)\\.ts$`, '^signaling/index\\.ts$'],
    'Adapters use only what apps can use, and what binding.ts exports.',
  ),
  only(
    'rooms/test-kits',
    [
      '^src/(core|shared|node|instruments|sim/threads|rooms/simulated-browser)/',
      '^src/cli/drive/playwright\\.ts$',
      `${LIBRARY}(?!actions/|bindings/)`,
    ],
    'The test kits of apps need only the simulated browser, and the check of Playwright’s version.',
  ),
  only(
    'rooms/devtools',
    [CORE, BASE, FAULT_RULE, '^src/(node/contract|instruments/proxy|lab/common/look)/', TEXTS, LIBRARY],
    'It runs in an app’s page, so it takes only the fault proxy and the lab’s look.',
  ),
  never(
    'devtools-reach',
    { path: '^src/rooms/devtools/index\\.ts$' },
    { path: '^src/(sim|cli)/', reachable: true },
    'It runs in an app’s page.',
  ),
  never(
    'only-workers-open-replicas',
    { path: ['^src/tab/', LIBRARY], pathNot: `${LIBRARY}worker/` },
    { path: '^src/node/storage/', pathNot: '^src/node/storage/(opfs|databases)\\.ts$' },
    'A page only lists databases, and finds and deletes the OPFS files of a room.',
  ),
  never(
    'texts-are-only-texts',
    { path: TEXTS },
    { pathNot: [TEXTS, '^node_modules/lit/'], dependencyTypesNot: ['type-only'] },
    'A translation copies the texts. A move or a change of the code must not break that copy.',
  ),
  never(
    'texts-are-below-the-views',
    { path: TEXTS },
    { path: '^src/lab/', pathNot: [TEXTS, LAB_MODEL] },
    'The views import the texts, so the types that the texts need are in the model.',
  ),
  never(
    'model-is-below-the-texts',
    { path: LAB_MODEL },
    { path: '^src/lab/', pathNot: LAB_MODEL },
    'The texts import its types.',
  ),
  never(
    'protocol-is-for-both-ends',
    { path: PROTOCOL },
    { path: '^(src|signaling)/', pathNot: PROTOCOL },
    'The page imports it, so it may not reach the server.',
  ),
  never(
    'page-sees-only-the-protocol',
    { path: '^src/', pathNot: IN_NODE },
    { path: '^signaling/', pathNot: PROTOCOL },
  ),
  never(
    'no-node-in-the-page',
    {
      path: ['^src/', PROTOCOL],
      pathNot: [
        ...IN_NODE,
        '^src/rooms/test-kits/(simulated/|playwright/(index|evidence|digest|saved-login)\\.ts$)',
      ],
    },
    { dependencyTypes: ['core'] },
  ),
  never(
    'no-development-packages-in-the-server',
    { path: ['^signaling/', '^src/cli/serve/', '^src/shared/config/', TEXT] },
    {
      dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
      dependencyTypesNot: ['type-only'],
      pathNot: 'node_modules/@types/',
    },
    'lib/ imports what the server imports, so it must be in `dependencies`. The page is bundled.',
  ),
];

module.exports = {
  forbidden: [
    ...FOLDERS,
    ...BUNDLES,
    never('no-cycles', {}, { circular: true }),
    never('no-unresolvable', {}, { couldNotResolve: true }),
  ],
  options: {
    // These files import packages that only their own package file installs.
    exclude: { path: '^tools/bench/peers/products/' },
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'types', 'default'] },
  },
};
