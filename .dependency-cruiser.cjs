// The rules for imports. The cluster is core, shared, node and tab. The instruments and the room library each plug into
// it, and the simulator, the test kits, the lab and the commands are built on those.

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
  from: { path: '^(src|tools|scripts)/', pathNot: users },
  to: { path: `^src/library/${name}\\.ts$` },
});

/** An entry must not reach these modules through any chain of imports, because its bundle would include them. */
const unreachable = (name, entries, to, comment) => ({
  name: `${name}-reaches`,
  comment,
  severity: 'error',
  from: { path: entries },
  to: { ...to, reachable: true },
});

const ADD_ONS = '^src/library/(actions|bindings)/';

const CORE = '^src/core/';
const CONFIG = '^src/shared/config/(node-config|option-names|parse-url|ticks)\\.ts$';
const FAULT_RULE = '^src/shared/config/fault-rule\\.ts$';
const TEXT = '^src/shared/text/';
const TEXTS = '^src/lab/[^/]+/texts/';
const BASE = '^src/shared/base/';
const PROTOCOL = '^signaling/protocol/';

module.exports = {
  forbidden: [
    {
      name: 'core-is-pure',
      comment: 'The core decides, the driver acts: no IO, and nothing but itself and what is as pure.',
      severity: 'error',
      from: { path: CORE },
      to: { pathNot: [CORE, '^node_modules/(fflate|crc-32)/'] },
    },
    only('shared/base', [CORE], 'Small parts that the page and the worker share.'),
    only('shared/config', [CORE], 'The schema names message types.'),
    only('shared/text', [], 'Reads and prints text, for the page, the server and the commands.'),
    only(
      'node',
      [CORE, BASE, CONFIG],
      'An app ships it, so it has no faults, traces or configuration schema.',
    ),
    only('node/storage', [CORE], 'An implementation of its own interface.'),
    only('node/transport', [CORE, BASE], 'An implementation of its own interface.'),
    only(
      'node/(round-trips|driver|session|calls)',
      [CORE, BASE, '^src/node/storage/common/storage\\.ts$'],
      'Drives a core through interfaces.',
    ),
    only('tab', [CORE, BASE, CONFIG, '^src/node/', PROTOCOL], 'An app ships it, like the node.'),
    only('tab/webrtc/shims', [], 'Replaces the Node modules that simple-peer imports.'),
    only('instruments', [CORE, BASE, TEXT, FAULT_RULE, '^src/node/'], 'Plugs faults and traces into a node.'),
    only(
      'instruments/proxy',
      [CORE, FAULT_RULE, '^src/shared/base/clock\\.ts$'],
      'Drops and delays messages.',
    ),
    only(
      'instruments/trace',
      [CORE, BASE, TEXT, '^src/node/storage/common/private-files\\.ts$', '^src/node/transport/stamps\\.ts$'],
      'Records what the core does.',
    ),
    only('instruments/check', [CORE, TEXT, '^src/instruments/trace/'], 'Checks histories and traces.'),
    only(
      'library',
      [CORE, BASE, CONFIG, TEXT, '^src/(node|tab)/', PROTOCOL, '^signaling/index\\.ts$'],
      'An app ships it, so it has no instruments.',
    ),
    only(
      'library/worker',
      [CORE, BASE, CONFIG, TEXT, '^src/node/', '^src/library/(contract|rollbacks)/'],
      'A worker has no page.',
    ),
    only(
      'library/actions',
      ['^src/library/(index|guest|addon)\\.ts$'],
      'An add-on uses the public entry and the seam.',
    ),
    only(
      'library/bindings',
      ['^src/library/(index|guest|binding|actions/index)\\.ts$', '^signaling/index\\.ts$'],
      'Adapters use only what apps can use, and what binding.ts exports.',
    ),
    only(
      'sim',
      ['^src/(core|shared|node|tab|instruments|library)/'],
      'The lab and the commands are built on it.',
    ),
    only(
      'test-kits',
      [
        '^src/(core|shared|node|instruments)/',
        '^src/library/(?!actions/|bindings/)',
        '^src/sim/(platform|threads)/',
      ],
      'The test kits of apps need only the simulated browser, and none of the scenarios.',
    ),
    only(
      'lab',
      ['^src/(core|shared|node|instruments|sim)/', '^src/tab/index\\.ts$', PROTOCOL],
      'The lab runs a plain cluster, without rooms.',
    ),
    only(
      'devtools',
      [
        CORE,
        BASE,
        FAULT_RULE,
        '^src/node/contract/',
        '^src/instruments/proxy/',
        '^src/library/',
        '^src/lab/common/(look|texts)/',
      ],
      'It runs in an app’s page, so it takes only the fault proxy and the lab’s look.',
    ),
    unreachable(
      'lab',
      '^src/lab/(main|node/worker|consistency/test-worker)\\.ts$',
      { path: '^src/library/', pathNot: '^src/library/contract/' },
      'Vite would emit the room’s worker.',
    ),
    unreachable(
      'library',
      '^src/library/(index|guest|worker/worker)\\.ts$',
      { path: '^src/(instruments|sim|test-kits|lab|devtools|cli)/' },
      'An app ships it.',
    ),
    unreachable(
      'devtools',
      '^src/devtools/index\\.ts$',
      { path: '^src/(sim|test-kits|cli)/' },
      'It runs in an app’s page.',
    ),
    {
      name: 'only-workers-open-replicas',
      comment: 'A page only lists databases, and finds and deletes the OPFS files of a room.',
      severity: 'error',
      from: { path: '^src/(tab|library)/', pathNot: '^src/library/worker/' },
      to: { path: '^src/node/storage/', pathNot: '^src/node/storage/(opfs|common/databases)\\.ts$' },
    },
    {
      name: 'one-seam',
      comment:
        'Code on top of the library uses its entries, its seams and its worker. Only mutants reach inside.',
      severity: 'error',
      from: {
        path: '^(src|tools|scripts)/',
        pathNot: ['^src/(tab|library|lab)/', '^src/sim/scenarios/[a-z]+/(action-|mesh-|move-)?mutants\\.ts$'],
      },
      to: {
        path: '^src/(tab|library)/',
        pathNot: [
          '^src/tab/index\\.ts$',
          '^src/library/[a-z]+\\.ts$',
          '^src/library/(contract|rollbacks|worker)/',
          ADD_ONS,
        ],
      },
    },
    seam(
      'addon',
      '^src/(library/actions|sim|test-kits|devtools)/',
      'The simulator, the test kits and the devtools also know the keys of actions.',
    ),
    seam('platform', '^(src/(sim|test-kits)|tools/compare)/', 'Only they replace the browser.'),
    seam('inspect', '^src/devtools/', 'Only the devtools reach into a room that is already open.'),
    seam('keep', '^src/cli/keeper/', 'Only the command makes a keeper of a page that has not asked for it.'),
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
      to: {
        path: '^(src|scripts|tests)/',
        pathNot: ['^src/shared/config/', TEXT, '^src/shared/base/backoff\\.ts$'],
      },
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
      from: { path: '^src/', pathNot: ['^src/cli/', '^src/library/bindings/vite'] },
      to: { path: '^signaling/', pathNot: PROTOCOL },
    },
    {
      name: 'no-node-in-the-page',
      severity: 'error',
      from: {
        path: ['^src/', PROTOCOL],
        pathNot: [
          '^src/cli/',
          '^src/library/bindings/vite',
          '^src/test-kits/simulated/',
          '^src/test-kits/playwright/(index|evidence|digest|saved-login)\\.ts$',
        ],
      },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'no-tests-in-production',
      severity: 'error',
      from: { path: '^(src|signaling|tools|scripts)/' },
      to: { path: '^tests/', dependencyTypesNot: ['npm'] },
    },
    {
      name: 'checkout-tools-are-not-shipped',
      comment: 'The benchmarks, the exercise, the explorer and mutation testing exist only in a checkout.',
      severity: 'error',
      from: { path: '^(src|signaling|scripts)/' },
      to: { path: '^tools/' },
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
      from: { path: ['^signaling/', '^src/shared/config/', TEXT] },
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
    exclude: { path: '^tools/bench/peers/products/' },
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'types', 'default'] },
  },
};
