import { compileFunction } from 'node:vm';

/** Runs a block of the manual. `scope` replaces its imports, and `result` is an expression. */
export function play<T>(block: { code: string } | undefined, scope: object, result = ''): Promise<T> {
  const body = `return (async () => { ${block?.code.replace(/^import .*/, '')}\n return ${result}; })();`;
  return Reflect.apply(compileFunction(body, Object.keys(scope)), null, Object.values(scope)) as Promise<T>;
}
