/**
 * The key in `sessionStorage` that is set while the simulated page shows. Its value is the address's fragment, so that
 * a link to another cluster shows that cluster.
 */
export const SHOWN_KEY = 'tabraft.simulated';
