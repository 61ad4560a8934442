// Tells whether a build can be skipped.

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

/**
 * Runs `build`, unless it has last succeeded with the same `inputs`. These are files and folders below `root`. `stampFile` keeps
 * their hash. It belongs among the build's results, so that it goes with them. Returns the exit status of `build`, or 0.
 */
export function buildUnlessCurrent({ root, inputs, stampFile }, build) {
  const hash = hashOf(root, inputs);
  if (existsSync(stampFile) && readFileSync(stampFile, 'utf8') === hash) return 0;
  const status = build();
  if (status === 0) writeFileSync(stampFile, hash);
  return status;
}

function hashOf(root, inputs) {
  const hash = createHash('sha256');
  for (const file of inputs.flatMap((input) => filesAt(join(root, input))).sort()) {
    const content = readFileSync(file);
    hash.update(`${relative(root, file)} ${content.length}\n`).update(content);
  }
  return hash.digest('hex');
}

function filesAt(path) {
  if (!statSync(path).isDirectory()) return [path];
  return readdirSync(path).flatMap((name) => filesAt(join(path, name)));
}
