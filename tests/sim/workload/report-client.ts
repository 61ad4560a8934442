import type { Cluster, Diagnosis, LogEvent } from '../../../src/rooms/library/index.ts';
import type { App } from '../../../src/sim/workload/app.ts';

/** Checks what a tab reports about itself in its log, its status and `diagnose()`. */
export class ReportClient {
  readonly #events: LogEvent[] = [];
  readonly logger = (event: LogEvent): void => void this.#events.push(event);

  /** Call this once the cluster is idle. `apps` lists all open tabs, and `timers` is the number of pending timers. */
  async check(app: App<Cluster>, apps: readonly App<Cluster>[], timers: number): Promise<void> {
    const { cluster, referee } = app;
    const diagnosis = await cluster.diagnose();
    const compare = (what: string, found: unknown, expected: unknown): void => {
      const [shown, wanted] = [found, expected].map((value) => JSON.stringify(value));
      referee.check(shown === wanted, 'status', `${app.name} reports ${what} as ${shown}, not ${wanted}`);
    };
    for (const [what, ...pair] of this.#logAgainst(diagnosis)) compare(`the logged ${what}`, ...pair);
    const text = JSON.stringify([diagnosis, this.#events]);
    compare('the secret', text.includes(cluster.invitation.slice(-20)), false);

    const { members, leader, actions, message } = diagnosis;
    for (const { status } of apps.map((each) => each.cluster)) {
      compare('the leader', leader, status.leader);
      if (status.role === 'observer' || diagnosis.role === 'observer') continue;
      const { kind, reachable } = members.find(({ name }) => name === status.name) ?? {};
      compare(
        `member ${status.name}`,
        [kind, reachable],
        [status.role === 'learner' ? 'learner' : 'voter', true],
      );
    }
    const isOutdated = actions !== null && actions.version < (actions.highestVersion ?? 0);
    compare(`the message "${message}"`, message !== null, isOutdated);
    if (actions !== null) compare('the timers', actions.timers.count, timers);
    referee.note('reports checked');
  }

  /** Pairs the last logged event of each type with the current diagnosis, which it must still match. */
  #logAgainst({ phase, leader, role, node, members, links }: Diagnosis): [string, unknown, unknown][] {
    const events = this.#events;
    const election = events.findLast((event) => event.type === 'election');
    const connections = events.filter((event) => event.type === 'connection');
    const lastOfEach = new Map(connections.map((event) => [event.peer, event])).values();
    const connected = (all: Iterable<{ readonly peer: string; readonly state: string }>): string[] =>
      [...all].flatMap(({ peer, state }) => (state === 'connected' ? peer : [])).sort();
    return [
      ['phase', events.findLast((event) => event.type === 'status')?.phase, phase],
      ['election', [election?.term, election?.leader, election?.role], [node?.term, leader, role]],
      [
        'members',
        events.findLast((event) => event.type === 'membership')?.members,
        members.map(({ name, kind }) => ({ name, kind })),
      ],
      ['server', events.findLast((event) => event.type === 'signaling')?.state, 'connected'],
      ['connections', connected(lastOfEach), connected(links)],
    ];
  }
}
