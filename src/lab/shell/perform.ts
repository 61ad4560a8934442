import { isolationRules } from '../common/action.ts';
import type { PageCommand } from '../model/commands.ts';
import { saveText } from '../common/save.ts';
import * as text from '../texts/common.ts';
import type { PageController } from '../model/page-controller.ts';
import { isHeldByLesson, isOfLesson } from '../model/script-rules.ts';
import type { PageView, TestView } from '../model/view.ts';

/** Carries a command out. Resolves with a message for the user, or null. Throws if it fails. */
export async function perform(command: PageCommand, controller: PageController): Promise<string | null> {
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
    case 'reload-all':
      controller.reloadAll?.();
      return null;
    case 'start-over':
      controller.startOver?.();
      return null;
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
      // Keep a running lesson's rules, because clearing them would end the lesson.
      const { rules } = controller.view;
      if (isHeldByLesson(controller.view))
        await api.faults.clear(rules.filter((rule) => !isOfLesson(rule)).map(({ id }) => id));
      else {
        await api.faults.clear();
        await bringBack(controller);
      }
      return null;
    }
    case 'split-vote': {
      const { splitVote } = await import('./split-vote.ts');
      await splitVote(controller);
      return null;
    }
    case 'cancel-test':
      await api.tests.cancel();
      return text.cancelled;
    case 'save-history':
      return saveHistory(command.test);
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
  const mend = async ({ name, state }: PageView['nodes'][number]): Promise<void> => {
    if (state === 'paused' || state === 'stopped') await api.node[back[state]](name);
  };
  // Restart this tab's node last, because that closes the connections needed to reach the other nodes.
  const last = view.nodes.find(({ name }) => name === view.status.name && view.simulated === undefined);
  try {
    await Promise.all(view.nodes.filter((node) => node !== last).map(mend));
  } finally {
    if (last !== undefined) await mend(last);
  }
}

/** Saves the history as a file for `npm run check`. */
async function saveHistory({ name, algorithm, seed, history }: TestView): Promise<string> {
  const { formatHistory } = await import('../../instruments/check/history/history.ts');
  const file = `history-${algorithm}-${name}-${seed}.jsonl`;
  saveText(formatHistory(history), file);
  return text.saved(file);
}

function expectOk(
  result: Awaited<ReturnType<PageController['api']['raft']['promote']>>,
  done: string,
): string {
  if (result.outcome === 'ok') return done;
  throw new Error(`${result.outcome}: ${result.reason}`);
}
