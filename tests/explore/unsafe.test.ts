import { expect, it } from 'vitest';
import { transitionsOf } from '../../tools/explore/explore.ts';
import { EXPLORER_MUTANTS } from '../../tools/explore/mutants.ts';
import { idOf, withNames, type OperationKind } from '../../tools/explore/search/model.ts';
import { Cluster, violationOf, type Pending } from '../../tools/explore/walk/cluster.ts';
import type { Mutant } from '../../src/sim/common/mutant.ts';

// A scripted run shows that each bug is unsafe, whether or not the explorer finds it.

/** Examples: "A>B appendRequest", and "A>A disk". */
const nameOf = ({ event, label }: Pending): string =>
  withNames(`${event.kind === 'message' ? event.from : event.at}>${event.at} ${label}`);

/** Runs a script on a room that A leads. Events stay in flight until a step selects them. */
class Script {
  readonly #cluster: Cluster;
  #late: Pending[] = [];

  constructor(members: string, mutant: Mutant | null) {
    this.#cluster = new Cluster(transitionsOf({ protocol: 'room', members }, mutant).model);
  }

  /** Starts the first choice of the operation whose label matches. */
  act(name: string, kind: OperationKind, label = /./): this {
    const cluster = this.#cluster;
    const choices = cluster.choices(cluster.nodeOf({ kind: 'crash', at: idOf(name) }), kind);
    const choice = choices.find((each) => label.test(withNames(cluster.model.labelOf(each))));
    cluster.start(kind, choice ?? expect.fail(`${name} cannot ${kind}`));
    return this;
  }

  /** Delivers the events among these members until none is left, apart from the exceptions. */
  run(members: string, except = /^$/): this {
    const among = new RegExp(`^[${members}]>[${members}]`);
    for (;;) {
      const next = this.#cluster.backlog.find(
        (each) => among.test(nameOf(each)) && !except.test(nameOf(each)),
      );
      if (next === undefined) return this;
      this.#cluster.deliver(next);
    }
  }

  /** Loses all messages in flight, except that those which match wait for `release`. */
  lose(late = /^$/): this {
    this.#late.push(...this.#cluster.backlog.filter((each) => late.test(nameOf(each))));
    this.#cluster.lose(() => true);
    return this;
  }

  release(): this {
    this.#cluster.backlog.unshift(...this.#late.splice(0));
    return this;
  }

  /** The first of these members campaigns, and the others vote. */
  elect(members: string, except?: RegExp): this {
    return this.act(members.charAt(0), 'campaign').run(members, except);
  }
}

const ONLY_A = /"demote","id":"B".*"demote","id":"C"/;

/** A's joint configuration was overwritten. If A still uses it, it makes itself the only voter. */
function leaveLostJoint(script: Script): void {
  script.elect('AB').lose().act('A', 'write').run('A');
}

const RUNS: Record<string, readonly [members: string, run: (script: Script) => void]> = {
  'counts-stale-ack': [
    '3',
    (script) => {
      script
        .act('A', 'write')
        .run('AB', /A>A|B>A/)
        .lose(/B>A/);
      script
        .act('A', 'crash')
        .elect('AC', /append/)
        .lose()
        .release()
        .run('AB');
    },
  ],
  'counts-stale-heartbeat': [
    '3',
    (script) => {
      script.act('A', 'read').run('AB', /B>A/).lose(/B>A/);
      script.act('A', 'crash').elect('ABC');
      script.elect('BC').act('B', 'write').run('BC').lose();
      script.act('A', 'read').lose().release().run('AB');
    },
  ],
  'takes-stale-entries': [
    '3',
    (script) => {
      script
        .act('A', 'write')
        .run('A')
        .lose(/A>B append/);
      script.elect('CB', /commitOffer/).lose();
      script.act('B', 'crash').release().run('AB');
    },
  ],
  'takes-stale-offer': [
    '3',
    (script) => {
      script
        .act('A', 'write')
        .run('A')
        .lose(/A>B commitOffer/);
      script
        .elect('CB', /voteResponse/)
        .run('BC', /C>C/)
        .lose()
        .release()
        .run('AB');
    },
  ],
  'takes-stale-read-index': [
    '3',
    (script) => {
      script
        .act('B', 'read')
        .run('AB', /readIndexResponse/)
        .lose(/readIndexResponse/);
      script
        .act('B', 'crash')
        .act('A', 'timeout', /heartbeat/)
        .run('ABC');
      script.act('A', 'write').run('AC').lose();
      script.act('B', 'read').lose().release().run('AB');
    },
  ],
  'counts-pre-vote': [
    '3',
    (script) => {
      script.act('A', 'crash').act('C', 'crash');
      script
        .act('B', 'timeout')
        .run('ABC', /A>B|voteRequest/)
        .lose(/A>B/);
      script.elect('CA').lose().release().run('AB');
    },
  ],
  'follower-clears-vote': [
    '3',
    (script) => {
      script.act('C', 'campaign').run('C').lose(/C>A/);
      script
        .elect('BA', /append/)
        .lose()
        .act('B', 'timeout', /heartbeat/)
        .run('AB', /B>A append/);
      script.lose().release().run('AC');
    },
  ],
  'keeps-match-indexes': [
    '5',
    (script) => {
      script.act('A', 'write').act('A', 'write').run('AB').lose();
      script
        .elect('CDE', /append/)
        .run('AC')
        .lose();
      script.elect('ADE', /append/).run('AD');
    },
  ],
  'keeps-lost-configuration': [
    '3',
    (script) => {
      script.act('A', 'change', ONLY_A).run('A').lose();
      script.elect('BC').run('ABC').lose();
      leaveLostJoint(script);
    },
  ],
  'snapshot-of-new-voters': [
    '3',
    (script) => {
      script.act('A', 'change', ONLY_A).act('A', 'snapshot').run('A').lose();
      script.elect('BC').run('ABC').lose().act('A', 'crash');
      leaveLostJoint(script);
    },
  ],
};

it.each(EXPLORER_MUTANTS)('$name violates "$breaks" in a run that is safe without it', (mutant) => {
  const [members, run] = RUNS[mutant.name] ?? expect.fail('This mutant has no script.');
  expect(violationOf(() => run(new Script(members, mutant)))?.invariant).toBe(mutant.breaks);
  expect(violationOf(() => run(new Script(members, null)))).toBeNull();
});
