import { nextInteger } from '../../core/common/random.ts';
import { checkOrigin, checkRepeats } from './values.ts';
import { isStrings, STRING, type Call, type Methods, type Workload } from './workload.ts';

export const SET_METHODS: Methods = {
  add: { parameters: { element: STRING }, example: ['a'] },
  read: {
    parameters: {},
    example: [],
    addsNothing: () => true,
    result: { shape: 'an array of strings', accepts: isStrings },
  },
};

const READ: Call = { f: 'read', args: [] };
/** A read returns every element. Beyond this many, reads become rarer, so that a history's size stays linear. */
const SMALL_SET = 100;

/** Reads invent nothing. In the end, every member has every acknowledged element. */
export const set: Workload = {
  isAvailable: true,
  isEventual: true,
  initialRead: { call: READ, mustAgree: false },

  generator({ random, prefix }) {
    let adds = 0;
    return (kind) => {
      if (kind === 'read' && nextInteger(random, 0, adds) <= SMALL_SET) return READ;
      adds += 1;
      return { f: 'add', args: [`${prefix}${adds}`] };
    };
  },

  async readFinally(history, members, insist) {
    const adds = history.filter(({ f, outcome }) => f === 'add' && outcome === 'ok');
    for (const read of await Promise.all(members.map((member) => insist(member, READ)))) {
      const elements = new Set(read.result as unknown[]);
      const lost = adds.find(({ args }) => !elements.has(args[0]));
      if (lost === undefined) continue;
      const text = `${read.member} lacks the acknowledged element ${JSON.stringify(lost.args[0])}.`;
      return { property: 'lost write', text, operations: [lost, read] };
    }
    return null;
  },

  check(history) {
    const adds = new Map(history.filter(({ f }) => f === 'add').map((add) => [add.args[0], add]));
    const initial = new Set(history.flatMap(({ isInitial, result }) => (isInitial ? result : [])));
    for (const read of history) {
      if (read.f !== 'read' || read.outcome !== 'ok') continue;
      const elements = read.result as string[];
      let finding = checkRepeats(read, elements);
      for (const element of elements)
        if (!initial.has(element)) finding ??= checkOrigin(read, element, adds.get(element));
      if (finding !== null) return finding;
    }
    return null;
  },
};
