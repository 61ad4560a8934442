/** Where `withActions` keeps a cluster's runtime and the object that it returns. */
const ACTIONS = Symbol.for('tabraft/actions');

type Run = (name: string, ...args: unknown[]) => Promise<unknown>;

/** Wraps `actions.run` as soon as the app adds actions to this cluster. */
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
