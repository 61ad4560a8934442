import { parseTree, type Node } from 'jsonc-parser';
import { TextError, type TextPlace } from '../../../shared/text/place.ts';
import { EventError } from '../history/event-error.ts';
import { FUNCTIONS, STORE_FUNCTIONS } from '../history/history.ts';
import { ednNumber } from './edn.ts';
import { JepsenEvents } from './jepsen.ts';
import { jsonAt, rejectDuplicates } from './json-event.ts';
import { isOneOf } from './parse-event.ts';
import type { StampedEvent } from './stamps.ts';
import type { UnusedFields } from './unused-fields.ts';

/** The fields whose strings were keywords before the history was saved as JSON. */
const KEYWORD_FIELDS = ['process', 'type', 'f'];

/**
 * Whether a history that starts with this JSON event is Jepsen's. No such event is valid in tabraft's own format, so
 * the choice never changes what a valid file means.
 */
export function isJepsenJson(event: unknown): boolean {
  const { process, f, key, time, value } = (event ?? {}) as Record<string, unknown>;
  if (f === 'read' || f === 'write') return true;
  if (!isOneOf(FUNCTIONS, f)) return process === 'nemesis' && !isOneOf(STORE_FUNCTIONS, f);
  const hasOnlyStrings = [value ?? null].flat().every((part) => part === null || typeof part === 'string');
  return Number.isInteger(process) && (time === undefined || typeof key !== 'string' || !hasOnlyStrings);
}

/** Reads a Jepsen history that was saved as JSON. Each event is converted to EDN's data, and then read as EDN is. */
export class JepsenJsonEvents extends JepsenEvents {
  constructor(unused: Pick<UnusedFields, 'add'>) {
    super({
      add: (name, value, missing) => unused.add(withoutColons(name), value, missing.map(withoutColons)),
    });
  }

  override parse(text: string, place: TextPlace): StampedEvent | null {
    const fields = fieldsAt(text, place);
    try {
      const read = this.convert(fields);
      return read && { ...read, event: { ...read.event, process: withoutColons(read.event.process) } };
    } catch (error) {
      throw error instanceof EventError ? new EventError(withoutColons(error.message)) : error;
    }
  }
}

/** Spells the keywords in a name or message as the JSON file does. */
function withoutColons(text: string): string {
  return text.replace(/(?<=^|, |of ):/g, '').replace(/ in :value/, ' in value');
}

function fieldsAt(text: string, place: TextPlace): Map<string, unknown> {
  jsonAt(text, place);
  rejectDuplicates(text, place);
  try {
    const root = parseTree(text);
    if (root?.type !== 'object') throw new EventError('expected a JSON object');
    return new Map(
      propertiesOf(root, text).map(([name, value]) => {
        const isKeyword = KEYWORD_FIELDS.includes(name) && typeof value === 'string';
        return [`:${name}`, isKeyword ? { key: value } : value];
      }),
    );
  } catch (error) {
    throw error instanceof RangeError ? new TextError(place, 'it is nested too deeply') : error;
  }
}

function propertiesOf({ children = [] }: Node, text: string): [string, unknown][] {
  return children.map(({ children: [name, value] = [] }) => [
    String(name?.value),
    value && asEdn(value, text),
  ]);
}

/** Converts a JSON value to what the EDN parser returns. Numbers come from the text, because the parser rounds them. */
function asEdn(node: Node, text: string): unknown {
  if (node.type === 'number') return ednNumber(text.slice(node.offset, node.offset + node.length));
  if (node.type === 'array') return node.children?.map((child) => asEdn(child, text));
  return node.type === 'object' ? { map: propertiesOf(node, text) } : node.value;
}
