import type { FaultRule, NodeAction, TestRunOptions } from '../api.ts';
import type { Operation } from '../use/operation.ts';
import { saveText } from './save.ts';
import { isOfLesson } from '../learn/lessons/rule-prefix.ts';
import type { Steer } from '../simulated/contract.ts';
import type { LessonAct, PageController } from '../view.ts';
import * as text from './texts/action.ts';

/** Something done to the cluster, the node or the rules. */
export type Command =
  | { kind: 'isolate' | 'heal' | 'promote' | 'lead' | 'remove'; name: string }
  | { kind: 'snapshot' }
  /** Asks the browser to keep what this tab has stored. */
  | { kind: 'keep-data' }
  /** Without a name: on this tab's own node. */
  | { kind: NodeAction; name?: string }
  | { kind: 'preset'; preset: string; names: readonly string[] }
  | { kind: 'set-rule'; rule: FaultRule }
  | { kind: 'clear-rule'; id: string }
  /** Clears the rules, and brings back the nodes that do not run. */
  | { kind: 'clear-all-rules' | 'split-vote' }
  | { kind: 'new-cluster' | 'start-anew' | 'cancel-test' | 'save-history' }
  /** Wipes a removed member without asking, because what it has stored is of no use. */
  | { kind: 'rejoin' };

/** What cannot simply be undone. The person is asked first (`confirmation.ts`). */
const ASKED = [
  'promote',
  'remove',
  'wipe',
  'new-cluster',
  'start-anew',
] as const satisfies readonly Command['kind'][];
export type Asked = (typeof ASKED)[number];

export function isAsked(command: Command): command is Command & { kind: Asked } {
  return (ASKED as readonly string[]).includes(command.kind);
}

/** All that a component may ask of the page. The app carries it out. No other component sees the controller. */
export type Action =
  | Command
  | { kind: 'operation'; operation: Operation }
  /** Tells why an operation of this page ended as unknown. */
  | { kind: 'explain'; id: number }
  /** Waits for the lock, and keeps it until it is released. */
  | { kind: 'take-lock' | 'release-lock'; name: string }
  /** The view shows its progress. */
  | { kind: 'run-test'; name: string; options: TestRunOptions }
  | { kind: 'lesson'; act: LessonAct }
  /** Others follow this page, or no longer do, or get clusters of their own. */
  | { kind: 'open-class' | 'close-class' | 'form-groups' }
  /** Opens one tab, because popup blockers allow one for each click. */
  | { kind: 'open-tab' }
  /** Moves this tab to the cluster that the fragment of a join link names. */
  | { kind: 'follow-link'; fragment: string }
  | { kind: 'reload' }
  /** Shows the simulated cluster, and begins a lesson or shows a place there. */
  | { kind: 'simulate'; lesson?: string; place?: string }
  | { kind: 'show-real' }
  | { kind: 'steer'; steer: Steer }
  | { kind: 'dismiss-discarded' };

/** Crosses shadow roots up to the app. */
export class ActionEvent extends CustomEvent<Action> {
  constructor(action: Action) {
    super('tabraft-action', { detail: action, bubbles: true, composed: true });
  }
}

declare global {
  interface HTMLElementEventMap {
    'tabraft-action': ActionEvent;
  }
}

/** Carries a command out. Resolves with a message for the user, or null. Throws if it fails. */
export async function perform(command: Command, controller: PageController): Promise<string | null> {
  const { api } = controller;
  switch (command.kind) {
    case 'isolate':
      await api.faults.preset('isolate', command.name);
      return null;
    case 'heal':
      await api.faults.clear(isolationRules(controller.view.rules, command.name));
      return null;
    case 'promote':
      return expectOk(await api.raft.promote(command.name), text.promoted(command.name));
    case 'lead':
      return expectOk(await api.raft.transferLeadership(command.name), text.leads(command.name));
    case 'remove':
      return expectOk(await api.raft.removeMember(command.name), text.removed(command.name));
    case 'pause':
    case 'resume':
    case 'restart':
    case 'crash':
    case 'campaign':
    case 'wipe':
      await api.node[command.kind](command.name);
      return null;
    case 'rejoin':
      await api.node.wipe();
      return null;
    case 'preset':
      await api.faults.preset(command.preset, ...command.names);
      return null;
    case 'snapshot':
      await api.raft.snapshot();
      return text.snapshot((await api.status()).snapshotIndex);
    case 'keep-data':
      await controller.keepData();
      return null;
    case 'set-rule':
      await api.faults.set(command.rule);
      return null;
    case 'clear-rule':
      await api.faults.clear([command.id]);
      return null;
    case 'clear-all-rules': {
      // A lesson heals what it has broken itself, and would end without its rules.
      const { rules } = controller.view;
      if (rules.some(isOfLesson))
        await api.faults.clear(rules.filter((rule) => !isOfLesson(rule)).map(({ id }) => id));
      else {
        await api.faults.clear();
        await bringBack(controller);
      }
      return null;
    }
    case 'split-vote': {
      const { splitVote } = await import('../shell/split-vote.ts');
      await splitVote(controller);
      return null;
    }
    case 'cancel-test':
      await api.tests.cancel();
      return text.cancelled;
    case 'save-history':
      return saveHistory(controller);
    case 'new-cluster':
      await controller.newCluster();
      return text.newCluster;
    case 'start-anew':
      await api.startAnew();
      return text.startedAnew;
  }
}

async function bringBack({ api, view }: PageController): Promise<void> {
  const back = { paused: 'resume', stopped: 'restart' } as const;
  await Promise.all(
    view.nodes.map(async ({ name, state }) => {
      if (state === 'paused' || state === 'stopped') await api.node[back[state]](name);
    }),
  );
}

/** Saves the history as a file for `npm run check`. */
async function saveHistory({ api, view }: PageController): Promise<string> {
  const { formatHistory } = await import('../../check/history.ts');
  const history = formatHistory(await api.tests.history());
  const name = `history-${view.test?.algorithm ?? 'raft'}-${view.test?.name ?? 'test'}-${view.test?.seed ?? 0}.jsonl`;
  saveText(history, name);
  return text.saved(name);
}

/** The ids of the rules that the `isolate` preset made for a member. */
export function isolationRules(rules: readonly FaultRule[], name: string): string[] {
  return rules.map(({ id }) => id).filter((id) => id.startsWith(`isolate:${name}:`));
}

function expectOk(
  result: Awaited<ReturnType<PageController['api']['raft']['promote']>>,
  done: string,
): string {
  if (result.outcome === 'ok') return done;
  throw new Error(`${result.outcome}: ${result.reason}`);
}
