/** Where `withActions` keeps a cluster's runtime and the object that it returns. */
const ACTIONS = Symbol.for('tabraft/actions');

type Run = (name: string, ...args: unknown[]) => Promise<unknown>;

/** Replaces `run` of the actions that the app gives this cluster later. */
export function wrapActions(cluster: object, wrap: (run: Run) => Run): void {
  let kept: { readonly actions: { run: Run } } | undefined;
  Object.defineProperty(cluster, ACTIONS, {
    get: () => kept,
    set: (given: NonNullable<typeof kept>) => {
      kept = given;
      given.actions.run = wrap(given.actions.run);
    },
  });
}
