import type { Guest } from '../../src/rooms/library/guest.ts';
import type {
  Cluster,
  DeclaredScope,
  Json,
  LiveOptions,
  Schema,
  Watched,
} from '../../src/rooms/library/index.ts';

declare const room: Cluster<Json, { 'n/': Schema<number> }>;
declare const guest: Guest;

export async function acceptsLiveOptions(any: LiveOptions, numbers: LiveOptions<'n/'>): Promise<number> {
  guest.watch(any);
  room.watch(any, { batch: true });
  room.watch<'n/'>(numbers);
  for await (const { value } of room.watch(numbers)) return value ?? 0;
  return 0;
}

export function rejectsRanges(): void {
  // @ts-expect-error -- a watch has no limit
  room.watch({ prefix: 'n/', limit: 1 });
  // @ts-expect-error -- `from` is a revision
  room.watch({ prefix: 'n/', from: '12' });
  // @ts-expect-error -- a watch needs a key or a prefix
  room.watch({ from: 12 });
}

export function wrappersKnowTheScope(...given: Parameters<Cluster['watch']>): string {
  const [scope] = given;
  const watched: Watched = scope;
  const ofGuest: Parameters<Guest['watch']> = given;
  guest.watch(...ofGuest);
  room.watch(watched);
  return 'key' in scope ? scope.key : scope.prefix;
}

export function mocksNeedNotAcceptLiveOptions(watch: (scope: Watched) => never): Pick<Cluster, 'watch'> {
  return { watch };
}

export function wrappersKeepTheKeysType(...[scope]: Parameters<Cluster['watch']>): number[] {
  // If the scope were `any`, which would let wrappers accept `LiveOptions` too, `part` would have no type.
  return 'key' in scope ? scope.key.split('/').map((part) => part.length) : [];
}

export function wrappersCanAcceptLiveOptions(options: LiveOptions): void {
  const wrapper = (scope: Watched | DeclaredScope<string>): unknown => guest.watch(scope);
  wrapper(options);
  guest.watch.bind(guest)(options);
}
