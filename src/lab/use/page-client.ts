import type { LabInstruction, ReadResult, WriteResult } from '../model/api.ts';
import type { Method } from '../model/endpoint.ts';
import type { PageOperation } from '../model/operation.ts';
import type { PageController } from '../model/page-controller.ts';
import type { PageView } from '../model/view.ts';
import type { Algorithms } from './operation.ts';

/** The node that handles the user's operation. */
interface PageClient {
  /** The node's name, or null if it has none. */
  readonly at: string | null;
  readonly api: Algorithms;
}

/** Uses this tab's node, even if it is paused or isolated. If it has crashed, uses a running member instead. */
export function clientFor(operation: PageOperation, { view, api, callMember }: PageController): PageClient {
  const isAboutThisTab =
    operation.kind === 'put' && (operation.isEphemeral === true || operation.isCutOff === true);
  const at = view.phase === 'crashed' && !isAboutThisTab ? runningMember(view) : null;
  if (at === null || callMember === undefined) return { at: view.status.name, api };
  // Call this tab's API first, to validate the input. Because the node has crashed, a valid call fails as `not-running`
  // without side effects, and is then forwarded to the running member.
  const orThere = async <R extends ReadResult | WriteResult>(
    here: Promise<R>,
    method: Method,
    args: readonly unknown[],
  ): Promise<R> => {
    const result = await here;
    const isRefused = result.outcome === 'failed' && result.code === 'not-running';
    return isRefused ? ((await callMember(at, method, args)) as R) : result;
  };
  const transact = (instructions: LabInstruction[]): Promise<WriteResult> =>
    orThere(api.raft.transact(instructions), 'raft.transact', [instructions]);
  const raft: Algorithms['raft'] = {
    ...api.raft,
    transact,
    get: (...args) => orThere(api.raft.get(...args), 'raft.get', args),
    put: (key, val) => transact([{ op: 'SET', key, val }]),
    cas: (key, expected, val) =>
      transact([
        { op: 'ASSERT', key, val: expected },
        { op: 'SET', key, val },
      ]),
  };
  const abd: Algorithms['abd'] = {
    get: (...args) => orThere(api.abd.get(...args), 'abd.get', args),
    put: (...args) => orThere(api.abd.put(...args), 'abd.put', args),
  };
  const custom: Algorithms['custom'] = {
    ...api.custom,
    get: (...args) => orThere(api.custom.get(...args), 'custom.get', args),
    put: (...args) => orThere(api.custom.put(...args), 'custom.put', args),
    cas: (...args) => orThere(api.custom.cas(...args), 'custom.cas', args),
  };
  return { at, api: { ...api, raft, abd, custom } };
}

function runningMember({ status, nodes }: PageView): string | null {
  return status.leader ?? nodes.find(({ state }) => state === 'running')?.name ?? null;
}
