import { ClusterError } from '../../tab/index.ts';
import { statusOf } from '../../harness/module/host.ts';
import type { PageConfig } from '../../shared/config/schema.ts';
import type { OperationResponse, OperationCall } from '../../node/contract/contract.ts';
import { findNode } from '../../sim/steered/actor.ts';
import { SEED_RULE, type Act } from '../../sim/steered/script.ts';
import { SteeredRun } from '../../sim/steered/steered-run.ts';
import { formatEvent } from '../../instruments/trace/events/event.ts';
import { EVER, exportRange } from '../../instruments/trace/merging/export.ts';
import type { LabInstruction, LogEntryView, NodeAction, Tabraft } from '../model/api.ts';
import { createOperations, type OperationDeps } from '../real/api/operations.ts';
import { entriesIn } from '../node/log-view.ts';
import type { RunView } from './run-view.ts';
import type { Player } from './player.ts';
import * as text from '../texts/simulated.ts';

export interface SimulatedParts {
  readonly config: PageConfig;
  readonly player: Player;
  observer(): RunView;
}

const reject = (): Promise<never> =>
  Promise.reject(new ClusterError('invalid', 'failed', text.needsRealTabs));

/** Implements `window.tabraft` for one simulated node. Calls that change the run are recorded in its replay script. */
export function createSimulatedApi(parts: SimulatedParts, name: string): Tabraft {
  const { player } = parts;
  const status = (): ReturnType<Tabraft['status']> => Promise.resolve(parts.observer().status(name));
  const act =
    (action: NodeAction) =>
    (at = name): Promise<void> =>
      expectDone(player, [action, at]);
  return {
    ...createOperations(operationDeps(parts, name)),
    status,
    ready: status,
    link: () => '', // A simulated cluster cannot be joined.
    startAnew: reject,
    check: { start: reject, finish: reject },
    // The page uses `cluster` only to put an ephemeral key, which the simulation does not support.
    cluster: { put: reject } as unknown as Tabraft['cluster'],
    node: {
      pause: act('pause'),
      resume: act('resume'),
      restart: act('restart'),
      crash: act('crash'),
      campaign: act('campaign'),
      wipe: act('wipe'),
    },
    trace: {
      export: (format, _, span = EVER) => {
        const lines = parts
          .observer()
          .picture()
          .live.events.map((event) => `${formatEvent(event)}\n`);
        return Promise.resolve(exportRange(lines.join(''), span, format));
      },
      page: reject,
      recording: reject,
    },
    tests: { list: () => [], run: reject, cancel: reject, history: reject, agent: reject },
  };
}

async function expectDone(player: Player, act: Act): Promise<void> {
  const response = await player.act(act);
  if (response !== null && response.outcome !== 'ok') throw new Error(response.reason);
}

function operationDeps(parts: SimulatedParts, name: string): OperationDeps {
  const { config, player } = parts;
  const node = {
    change: (kind: 'promote' | 'remove' | 'transfer', other: string, timeoutMs: number) =>
      player.act([kind, name, other, timeoutMs]),
    takeSnapshot: () => player.act(['snapshot', name]),
    log: (from: number, to: number): Promise<LogEntryView[]> => {
      const found = player.run instanceof SteeredRun ? findNode(player.run.world, name) : undefined;
      return Promise.resolve(found === undefined ? [] : entriesIn(found.raft, found.values, from, to));
    },
    customStatus: () => {
      const { memberId } = parts.observer().status(name);
      const custom = parts
        .observer()
        .picture()
        .live.nodes.find((one) => one.memberId === memberId)?.detail.custom;
      return custom === undefined ? reject() : Promise.resolve(statusOf(custom));
    },
    stallDisk: reject,
    ping: reject,
    openSession: reject,
    captureStates: reject,
  };
  const calls = {
    write: (instructions: LabInstruction[], timeoutMs: number) =>
      player.act(['write', name, instructions, timeoutMs]),
    call: (call: OperationCall, timeoutMs: number) => callAt(player, name, call, timeoutMs),
  };
  return {
    config,
    record: (call, run) => run(call),
    // The cast is safe because each response matches its call's type. A simulated node always responds, so `within`
    // needs no timer.
    calls: calls as OperationDeps['calls'],
    running: () => ({ node: node as never, within: (_, response) => response }),
    snapshot: () => parts.observer().status(name),
    rules: () => parts.observer().rules(),
    setRules: (rules) => expectDone(player, ['set-rules', [...rules]]),
    clearRules: async (ids) => {
      const all = parts.observer().rules();
      const cleared = all.map(({ id }) => id).filter((id) => ids?.includes(id) ?? true);
      const own = cleared.filter((id) => !id.startsWith(SEED_RULE));
      if (own.length > 0) await expectDone(player, ['clear-rules', own]);
      if (own.length < cleared.length) await expectDone(player, ['heal']);
      return cleared;
    },
    links: () => Promise.resolve(parts.observer().links()),
    sleep: (ms) => new Promise((resolve) => player.after(ms, resolve)),
    between: () => null,
    call: reject,
  };
}

async function callAt(
  player: Player,
  name: string,
  call: OperationCall,
  timeoutMs: number,
): Promise<OperationResponse | null> {
  if (call.method === 'readRegister') return player.act(['read-register', name, call.key, timeoutMs]);
  if (call.method === 'writeRegister')
    return player.act(['write-register', name, call.key, call.value, timeoutMs]);
  if (call.method === 'invoke') {
    const result = await player.act(['invoke', name, call.f, JSON.parse(call.args) as unknown[], timeoutMs]);
    return result !== null && 'result' in result
      ? { outcome: 'ok', value: JSON.stringify(result.result) }
      : result;
  }
  if (call.method !== 'items' || 'limit' in call.of) return reject();
  const keys = [...call.of];
  return player.act(
    call.consistency === 'local' ? ['local-read', name, keys] : ['read', name, keys, timeoutMs],
  );
}
