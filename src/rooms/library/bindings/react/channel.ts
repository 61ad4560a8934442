import { useEffect, useMemo } from 'react';
import { validateNow } from '../../binding.ts';
import type {
  Cluster,
  ClusterError,
  Json,
  Schema,
  SchemaResult,
  Channel,
  ChannelMessage,
} from '../../index.ts';
import { isGuest, useClient } from './context.ts';
import { useLatest } from './latest.ts';
import { useRefusal } from './refusal.ts';
import { useIsDenied } from './rights.ts';

/**
 * A channel's `send` function. If a guest may not use the channel, the function returns false, and its `error` property
 * holds the `forbidden` error.
 */
export type Send<T> = Channel<T>['send'] & { readonly error: ClusterError | null };

/** Returns the channel's `send`. The listener gets the values of other tabs while the component is mounted. */
export function useChannel<T = Json>(name: string, listener?: (message: ChannelMessage<T>) => void): Send<T> {
  const client: Pick<Cluster<Json>, 'channel'> = useClient();
  const latest = useLatest(listener);
  const isDenied = useIsDenied(client, 'channels', name);
  const [error, keep] = useRefusal(client, name, isDenied);
  useEffect(() => {
    const channel = client.channel<T>(name);
    const mounted = new AbortController();
    try {
      channel.subscribe((message) => latest.current?.(message));
    } catch (thrown) {
      keep(thrown);
    }
    // `subscribe` throws `forbidden` only once a guest knows its permissions, so check again when it is ready.
    if (isGuest(client))
      client
        .ready({ signal: mounted.signal })
        .then(() => channel.subscribe(() => undefined)())
        .catch(
          (thrown: unknown) => !mounted.signal.aborted && client.status.phase !== 'closed' && keep(thrown),
        );
    return () => {
      mounted.abort();
      channel.close();
    };
  }, [client, name, keep, isDenied]);
  // `send` opens its own channel, because it may be called before the effect above runs or after its cleanup.
  return useMemo(() => {
    const send: Channel<T>['send'] = (value) => {
      const channel = client.channel<T>(name);
      try {
        return channel.send(value);
      } catch (thrown) {
        keep(thrown);
        return false;
      } finally {
        channel.close();
      }
    };
    return Object.assign(send, { error });
  }, [client, name, keep, error]);
}

/**
 * Like `useChannel`, but validates values against a schema. Sending an invalid value throws. Invalid received values
 * are dropped silently, because they may come from another version of the app.
 */
export function useCheckedChannel(
  name: string,
  schema: Schema | undefined,
  listener?: (message: ChannelMessage<unknown>) => void,
): Send<unknown> {
  const send = useChannel<unknown>(name, (message) => {
    const result = validate(name, schema, message.value);
    if (!result.issues) listener?.({ ...message, value: result.value });
  });
  return useMemo(() => {
    const checked: Channel<unknown>['send'] = (value) => {
      const { issues } = validate(name, schema, value);
      if (issues) throw new TypeError(`The channel "${name}" rejects the value: ${issues[0]?.message}`);
      return send(value);
    };
    return Object.assign(checked, { error: send.error });
  }, [send, name, schema]);
}

function validate(name: string, schema: Schema | undefined, value: unknown): SchemaResult<unknown> {
  const result = schema === undefined ? { value } : validateNow(schema, value);
  if (result === null) throw new TypeError(`The schema of the channel "${name}" must be synchronous.`);
  return result;
}
