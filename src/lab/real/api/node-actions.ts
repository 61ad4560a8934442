import { strangerAmong } from '../../../instruments/proxy/rules.ts';
import type { NodeAction, Tabraft } from '../../model/api.ts';
import { NO_NODE, type LabHandle } from '../tabs/lab-handle.ts';

export interface NodeActionDeps {
  /** This tab's member, or null if none has been started yet. */
  readonly member: () => LabHandle | null;
  readonly restart: (wipe: boolean) => Promise<void>;
}

/** The node controls of `window.tabraft`. Actions on another node are forwarded to its page. */
export function createNodeActions(deps: NodeActionDeps): Tabraft['node'] {
  const act = (action: NodeAction, name: string | undefined): Promise<void> => actOn(deps, action, name);
  return {
    pause: (name) => act('pause', name),
    resume: (name) => act('resume', name),
    restart: (name) => act('restart', name),
    crash: (name) => act('crash', name),
    campaign: (name) => act('campaign', name),
    wipe: (name) => act('wipe', name),
  };
}

/** Returns the member. Throws if there is none, or if its node has stopped. */
export function running(member: LabHandle | null): LabHandle {
  if (member?.stoppedReason !== null) throw new Error(NO_NODE);
  return member;
}

async function actOn(deps: NodeActionDeps, action: NodeAction, name: string | undefined): Promise<void> {
  const member = deps.member();
  if (name === undefined || name === member?.ownName) {
    await actHere(deps, action);
    return;
  }
  const members = member?.members ?? [];
  const stranger = strangerAmong(
    [name],
    members.map((each) => each.name),
  );
  if (stranger !== null) throw new TypeError(stranger);
  for (const each of members) if (each.name === name) await member?.act(each, action);
}

async function actHere({ member, restart }: NodeActionDeps, action: NodeAction): Promise<void> {
  switch (action) {
    case 'pause':
      await running(member()).node.pause();
      return;
    case 'resume':
      await running(member()).node.resume();
      return;
    case 'crash': {
      const crashing = running(member());
      // Fetch the node's message counts before the crash, because a hidden page may not have the latest ones.
      await crashing.refresh();
      crashing.crash();
      return;
    }
    case 'restart':
      return restart(false);
    case 'wipe':
      return restart(true);
    case 'campaign': {
      const result = await running(member()).node.campaign();
      if (result.outcome !== 'ok') throw new Error(result.reason);
    }
  }
}
