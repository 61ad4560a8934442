// Who may import whom, from the bottom up: core, then one part each (runtime, storage, transport, faults, trace, check),
// then one node, the library around it, the lab on the library, and the tools on top.

/** A folder of src imports itself, packages, and of the project only what is named here. */
const only = (folder, allowed, comment) => ({
  name: `${folder}-imports`,
  comment,
  severity: 'error',
  from: { path: `^src/${folder}/` },
  to: {
    path: '^(src|signaling|tests|scripts)/',
    pathNot: [`^src/${folder}/`, ...allowed],
  },
});

/** Only these may import a seam of the library. */
const seam = (name, users, comment) => ({
  name: `seam-${name}`,
  comment,
  severity: 'error',
  from: { path: '^(src|bench|exercise|explore|mutate|scripts)/', pathNot: users },
  to: { path: `^src/cluster/${name}\\.ts$` },
});

/**
 * The children of each folder, from the bottom up. A child imports only the children before it, and no file of its parent.
 * A folder `texts` counts as one, because translations fix the paths within it.
 * `tests/unit/folders.test.ts` keeps this table complete.
 */
const LAYERS = {
  signaling: 'protocol requests options redis server site',
  'src/actions': 'common caller executor',
  'src/bindings': 'react',
  'src/check': 'history formats search store traces',
  'src/cluster':
    'net mesh supervisor browser status api topics successors data member seam guests recovery app open',
  'src/cluster/data': 'calls locks reads writes transactions presence',
  'src/cluster/guests': 'network protocol cache client server',
  'src/cluster/guests/server': 'session',
  'src/cluster/mesh': 'messages paths remote topology',
  'src/core': 'common kv raft abd session',
  'src/lab': [
    'translation', // only a translated page has it
    'node', // the node's extension
    'model playback consistency lessons', // the model of a cluster
    'site real simulated', // its two sources
    'common diagram', // shared parts, and the stage
    'use learn inspect start play stories invite classroom', // the features
    'shell',
  ].join(' '),
  'src/lab/classroom': 'texts',
  'src/lab/common': 'texts look',
  'src/lab/consistency': 'common library scenarios tests',
  'src/lab/diagram': 'layout findings texts stage',
  'src/lab/diagram/stage': 'common top rows menus traffic client below',
  'src/lab/inspect': 'common texts logs faults curves timeline tests',
  'src/lab/invite': 'texts',
  'src/lab/learn': 'texts',
  'src/lab/lessons': 'texts common scripts',
  'src/lab/model': 'texts',
  'src/lab/play': 'texts',
  'src/lab/real': 'pairing tabs viewers api',
  'src/lab/shell': 'texts sections banners frame',
  'src/lab/simulated': 'texts challenges',
  'src/lab/start': 'texts',
  'src/lab/stories': 'texts common plots',
  'src/lab/use': 'texts',
  'src/node': 'replica space contract platform operations copies network room',
  'src/runtime': 'round-trips driver session calls departures rest',
  'src/sim':
    'common disk nodes invariants platform workload tab-checks actions coordination world scenarios mutants steered',
  'src/sim/platform': 'device web',
  'src/sim/scenarios': 'tabs days copies guests waits advice rest uplink',
  'src/storage': 'common indexeddb wal',
  'src/testing': 'contract history page conductor playwright simulated',
  'src/tools': 'common drive keep keep-commands cli',
  'src/tools/cli': 'home',
  'src/tools/keep': 'browser page',
  'src/trace': 'events log merging recording story',
};

const layered = (folder, children) =>
  children.map((child, at) => ({
    name: `layer ${folder}/${child}`,
    severity: 'error',
    from: { path: `^${folder}/${child}/` },
    to: { path: `^${folder}/`, pathNot: `^${folder}/(${children.slice(0, at + 1).join('|')})/` },
  }));

const CORE = '^src/core/';
const CONFIG = '^src/config/(node-config|option-names|parse-url|ticks)\\.ts$';
const TEXT = '^src/text/';
const TEXTS = '^src/lab/[^/]+/texts/';
const BASE = '^src/base/';
const PROTOCOL = '^signaling/protocol/';

module.exports = {
  forbidden: [
    {
      name: 'core-is-pure',
      comment: 'The core decides, the driver acts: no IO, and nothing but itself and what is as pure.',
      severity: 'error',
      from: { path: CORE },
      to: { pathNot: [CORE, '^node_modules/fflate/'] },
    },
    only('config', [CORE, '^src/faults/rule\\.ts$'], 'The schema names message types and fault rules.'),
    only('text', [], 'Reads text files of people, for the page, the server and the tools.'),
    only('peer-shims', [], 'Replaces the Node modules that simple-peer imports.'),
    only('base', [CORE], 'Small parts that the page and the worker share.'),
    only('storage', [CORE], 'An implementation of its own interface.'),
    only('transport', [CORE, BASE], 'An implementation of its own interface.'),
    only('runtime', [CORE, BASE, '^src/storage/common/storage\\.ts$'], 'Drives a core through interfaces.'),
    only('faults', [CORE, '^src/base/clock\\.ts$'], 'Disturbs messages on their way.'),
    only(
      'trace',
      [CORE, BASE, '^src/storage/common/private-files\\.ts$', '^src/transport/stamps\\.ts$'],
      'Reads what the core says.',
    ),
    only('check', [CORE, TEXT, '^src/trace/'], 'Judges histories and traces.'),
    only(
      'node',
      [CORE, BASE, CONFIG, TEXT, '^src/(runtime|storage|transport)/'],
      'An app ships it: without faults, traces and tests, which the lab plugs in.',
    ),
    only(
      'cluster',
      [CORE, BASE, CONFIG, '^src/(node|runtime|transport)/', '^src/storage/opfs\\.ts$', PROTOCOL],
      'The library: it knows neither the lab nor the tools.',
    ),
    only(
      'actions',
      ['^src/cluster/(index|guest|addon)\\.ts$'],
      'An add-on uses the public entry and the seam.',
    ),
    only(
      'instruments',
      [CORE, BASE, '^src/(faults|node|runtime|storage|trace)/'],
      'Plugs faults and traces into a node, for the lab, the simulator and the test kits.',
    ),
    only(
      'sim',
      [
        CORE,
        '^src/(actions|base|check|cluster|config|faults|instruments|node|runtime|storage|trace|transport)/',
        PROTOCOL,
      ],
      'The simulator knows none of its users.',
    ),
    only(
      'testing',
      [CORE, '^src/(base|check|cluster|config|faults|instruments|node|runtime|trace)/', '^src/sim/platform/'],
      'The test kits of apps. They know neither the lab nor the tools.',
    ),
    only(
      'bindings',
      ['^src/(cluster|actions)/index\\.ts$', '^src/cluster/(guest|binding)\\.ts$', '^signaling/index\\.ts$'],
      'Adapters use only what apps can use, and what binding.ts exports.',
    ),
    {
      name: 'one-seam',
      comment:
        'Code on top of the library uses its public entries and its four seams. Only mutants reach inside.',
      severity: 'error',
      from: {
        path: '^(src|bench|exercise|explore|mutate|scripts)/',
        pathNot: ['^src/cluster/', '^src/sim/scenarios/[a-z]+/(action-|mesh-)?mutants\\.ts$'],
      },
      to: {
        path: '^src/cluster/',
        pathNot: '^src/cluster/(index|guest|binding|addon|platform|lab|keep)\\.ts$',
      },
    },
    seam(
      'addon',
      '^src/(actions|sim|testing)/',
      'The simulator and the test kits also know the keys of actions.',
    ),
    seam('platform', '^src/(sim|testing)/', 'Only they replace the browser.'),
    seam('keep', '^src/tools/keep/', 'Only the command makes a keeper of a page that has not asked for it.'),
    seam('lab', '^src/lab/', 'It has internals that no app may rely on.'),
    ...Object.entries(LAYERS).flatMap(([folder, children]) => layered(folder, children.split(' '))),
    {
      name: 'lab-imports',
      comment: 'The lab stands on the library. It knows no tools.',
      severity: 'error',
      from: { path: '^src/lab/' },
      to: { path: '^(src/tools|signaling|tests|scripts)/', pathNot: PROTOCOL },
    },
    {
      name: 'texts-are-only-texts',
      comment: 'A translation copies the texts. A move or a change of the code must not break that copy.',
      severity: 'error',
      from: { path: TEXTS },
      to: { pathNot: [TEXTS, '^node_modules/lit/'], dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'server-stands-alone',
      comment:
        'The signaling server knows the configuration schema, how to read its file, the backoff helper, and nothing else of the project.',
      severity: 'error',
      from: { path: '^signaling/' },
      to: { path: '^(src|scripts|tests)/', pathNot: ['^src/config/', TEXT, '^src/base/backoff\\.ts$'] },
    },
    {
      name: 'protocol-is-for-both-ends',
      comment: 'The page imports it, so it may not reach what only Node has, nor the server.',
      severity: 'error',
      from: { path: PROTOCOL },
      to: { path: '^(src|signaling)/', pathNot: PROTOCOL },
    },
    {
      name: 'page-sees-only-the-protocol',
      severity: 'error',
      from: { path: '^src/', pathNot: ['^src/tools/', '^src/bindings/vite'] },
      to: { path: '^signaling/', pathNot: PROTOCOL },
    },
    {
      name: 'no-node-in-the-page',
      severity: 'error',
      from: {
        path: ['^src/', PROTOCOL],
        pathNot: [
          '^src/tools/',
          '^src/bindings/vite',
          '^src/testing/simulated/',
          '^src/testing/playwright/(index|evidence|digest)\\.ts$',
        ],
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'no-tests-in-production',
      severity: 'error',
      from: { path: '^(src|signaling|bench|exercise|explore|mutate|scripts)/' },
      to: { path: '^tests/', dependencyTypesNot: ['npm'] },
    },
    {
      name: 'checkout-tools-are-not-shipped',
      comment: 'The benchmarks, the exercise, the explorer and mutation testing exist only in a checkout.',
      severity: 'error',
      from: { path: '^(src|signaling|scripts)/' },
      to: { path: '^(bench|exercise|explore|mutate)/' },
    },
    {
      name: 'scripts-are-not-shipped',
      comment:
        'The package has no scripts. A tool that needs a build gets it from its entry in scripts/tools.',
      severity: 'error',
      from: { path: '^(src|signaling)/' },
      to: { path: '^scripts/' },
    },
    {
      name: 'no-development-packages-in-the-server',
      comment: 'lib/ imports what the server imports, so it must be in `dependencies`. The page is bundled.',
      severity: 'error',
      from: { path: ['^signaling/', '^src/config/', TEXT] },
      to: {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
        dependencyTypesNot: ['type-only'],
        pathNot: 'node_modules/@types/',
      },
    },
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    { name: 'no-unresolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    // These files import packages that only their own package file installs.
    exclude: { path: '^bench/peers/products/' },
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'types', 'default'] },
  },
};
