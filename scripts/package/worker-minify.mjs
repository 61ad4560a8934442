/**
 * How a node's worker is minified. Without `keepNames`, the minifier moves each function that has one caller into that
 * caller, where every call allocates a closure.
 */
export const WORKER_MINIFY = { compress: { keepNames: { function: true, class: false } }, mangle: true };
