import { html, nothing } from 'lit';

/** The form for a module's workload, if any. It loads on demand, because the workloads' files import their checkers. */
export function methodForm(workload: string | null): unknown {
  if (workload === null) return nothing;
  void import('./method-form.ts');
  return html`<tabraft-method-form .workload=${workload}></tabraft-method-form>`;
}
