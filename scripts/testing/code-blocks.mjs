// Reads the code of the manual, so that tests can run what users copy.

import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { ROOT } from '../setup/setup.mjs';

/** A line with only a name in backticks labels the block below it as that file. */
const BLOCK = /^(?:`(?<file>[\w.-]+)`\n\n)?```(?<language>\w+)\n(?<code>.*?)^```/gms;

/** The code blocks of a page, each with its language, its file and the heading above it. */
export async function codeBlocksOf(page) {
  const sections = (await readFile(resolve(ROOT, page), 'utf8')).split(/^#+ (?=[A-Z\d])/m);
  return sections.flatMap((section) => {
    const heading = section.slice(0, section.indexOf('\n'));
    return Array.from(section.matchAll(BLOCK), ({ groups }) => ({ heading, ...groups }));
  });
}
