import { INVITATIONS_PREFIX } from '../../../../src/rooms/library/contract/room-keys.ts';
import { MessageStream } from '../../../../src/rooms/library/guests/protocol/message-stream.ts';
import type { GuestRequest, WatchRequest } from '../../../../src/rooms/library/guests/protocol/messages.ts';
import { ConnectionFence } from '../../../../src/rooms/library/guests/server/session/connection-fence.ts';
import { SenderOrder } from '../../../../src/rooms/library/topics/sender-order.ts';
import { SharedData } from '../../../../src/tab/data/writes/shared-data.ts';
import { patch, type TabMutant } from '../tabs/patch.ts';

/** The last resumed watch of each scope and the stream that carried it, by the clock of the guest's page. */
const lastResumed = new WeakMap<object, Map<string, { stream: MessageStream; request: WatchRequest }>>();

/** Returns the request with the starting point that it had on another stream, if that stream is still open. */
function withFormerStart(stream: MessageStream, request: WatchRequest): WatchRequest {
  const clock = Reflect.get(stream, 'clock') as object;
  if (!lastResumed.has(clock)) lastResumed.set(clock, new Map());
  const scope = JSON.stringify(request.scope);
  const former = lastResumed.get(clock)?.get(scope);
  if (former !== undefined && former.stream !== stream && !former.stream.isClosed)
    return { ...request, from: former.request.from, mark: former.request.mark };
  lastResumed.get(clock)?.set(scope, { stream, request });
  return request;
}

/** Bugs in a guest's admission, and in its move to another member. */
export const MOVE_MUTANTS: readonly TabMutant[] = [
  {
    name: 'guest-move-rewinds',
    breaks: 'a watch gets every change once, in order',
    bug: 'a guest with two connections resumes its watches where they began on the first one',
    patchTabs: patch(MessageStream.prototype, 'send', (send, stream) => (message) => {
      const request = message as GuestRequest;
      send(
        request.type === 'watch' && request.from !== undefined ? withFormerStart(stream, request) : message,
      );
    }),
  },
  {
    name: 'presence-unfenced',
    breaks: 'the presence of a guest never goes backward',
    bug: 'a member stores a presence value from a connection that the guest has replaced (tabraft 0.9.0)',
    patchTabs: patch(ConnectionFence.prototype, 'beforeWrite', () => () => []),
  },
  {
    name: 'channel-unfenced',
    breaks: 'the channel values of a guest never go backward',
    bug: 'a tab delivers a value from a connection that the guest has replaced (tabraft 0.9.0)',
    patchTabs: patch(SenderOrder.prototype, 'accepts', () => () => true),
  },
  {
    name: 'admission-reads-locally',
    breaks: 'a view is stale until a majority has confirmed it',
    bug: 'a member that has the invitation skips the linearizable read, which also confirms the guest’s first views',
    patchTabs: patch(SharedData.prototype, 'items', (items) => async (of, options, ...rest) => {
      if ('from' in of || !of.some((key) => key.startsWith(INVITATIONS_PREFIX)))
        return items(of, options, ...rest);
      const local = await items(of, { ...options, consistency: 'local' }, ...rest);
      return local.length > 0 ? local : items(of, options, ...rest);
    }),
  },
];
