import { useCallback, useEffect } from 'react';
import type { Channel, ChannelMessage, Cluster, Json, Schema, SchemaResult } from '../../cluster/index.ts';
import { useCluster } from './context.ts';
import { useLatest } from './latest.ts';

/** Returns the channel's `send`. The listener gets the values of other tabs while the component is mounted. */
export function useChannel<T = Json>(
  name: string,
  listener?: (message: ChannelMessage<T>) => void,
): Channel<T>['send'] {
  const cluster: Pick<Cluster<Json>, 'channel'> = useCluster();
  const latest = useLatest(listener);
  useEffect(() => {
    const channel = cluster.channel<T>(name);
    channel.subscribe((message) => latest.current?.(message));
    return channel.close;
  }, [cluster, name]);
  // A child's effect may send before the effect above has run, and a handler after it has ended.
  return useCallback(
    (value) => {
      const channel = cluster.channel<T>(name);
      try {
        return channel.send(value);
      } finally {
        channel.close();
      }
    },
    [cluster, name],
  );
}

/** Like `useChannel`. It drops a received value that fails the schema, because another deploy may have sent it. */
export function useCheckedChannel(
  name: string,
  schema: Schema | undefined,
  listener?: (message: ChannelMessage<unknown>) => void,
): Channel<unknown>['send'] {
  const send = useChannel<unknown>(name, (message) => {
    const result = validate(name, schema, message.value);
    if (!result.issues) listener?.({ ...message, value: result.value });
  });
  return useCallback(
    (value) => {
      const { issues } = validate(name, schema, value);
      if (issues) throw new TypeError(`The channel "${name}" rejects the value: ${issues[0]?.message}`);
      return send(value);
    },
    [send, name, schema],
  );
}

function validate(name: string, schema: Schema | undefined, value: unknown): SchemaResult<unknown> {
  const result = schema?.['~standard'].validate(value) ?? { value };
  if ('then' in result) throw new TypeError(`The schema of the channel "${name}" must be synchronous.`);
  return result;
}
