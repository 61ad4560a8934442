import { expect, it } from 'vitest';
import { ControlChannel } from '../../../../../src/cluster/mesh/remote/control-channel.ts';
import type { Path } from '../../../../../src/cluster/net/path.ts';
import type { RemoteContext } from '../../../../../src/cluster/mesh/remote/remote-context.ts';
import { memberOf } from '../../../../support/mesh-pages.ts';

const NOTHING = (): void => undefined;

function createPath() {
  const sent: string[] = [];
  return { sent, sendControl: (text: string) => sent.push(text) > 0 } as unknown as Path & { sent: string[] };
}

/** One page's end of the control channel, with its circuit and its connection. */
function createEnd(name: string) {
  const received: object[] = [];
  const context = {
    web: { clock: { now: () => 0 } },
    memberId: memberOf(name),
    host: { setCapabilities: NOTHING },
    onControl: NOTHING,
    onOther: (_page: string, message: object) => received.push(message),
  };
  const channel = new ControlChannel('other', context as unknown as RemoteContext);
  return { channel, received, circuit: createPath(), connection: createPath() };
}

type End = ReturnType<typeof createEnd>;

function carry(from: End, to: End, path: 'circuit' | 'connection'): void {
  for (const text of from[path].sent.splice(0)) to.channel.onText(to[path], text);
}

it.each(['before', 'after'])(
  'delivers the messages of a connection that replaces a circuit %s the greeting, while that is still open',
  (order) => {
    const a = createEnd('a');
    const b = createEnd('b');
    for (const { channel, circuit } of [a, b]) channel.greet(circuit, null);
    if (order === 'after') carry(b, a, 'circuit');
    a.channel.send(a.circuit, { type: 'first' });
    a.channel.greet(a.connection, a.circuit);
    a.channel.send(a.connection, { type: 'second' });
    carry(b, a, 'circuit');

    carry(a, b, 'circuit');
    carry(a, b, 'connection');
    expect(b.received).toEqual([{ type: 'first' }, { type: 'second' }]);
  },
);
