import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Matches the target of a link or an image, inline, by reference or in HTML. */
const LINK = /(?:\]\(<?|^\[[^\]]+\]: +|\b(?:src|srcset|href)=")([^\s)">]+)/gm;

/** Returns the relative links of these Markdown pages that lead to no file or heading in `root`, each with its page. */
export function brokenLinks(root: string, pages: readonly string[]): string[] {
  return pages.flatMap((page) =>
    Array.from(
      proseOf(join(root, page))
        .replace(/`[^`\n]*`/g, '')
        .matchAll(LINK),
      ([, link = '']) => link,
    )
      .filter((link) => !/^[a-z]+:/.test(link) && !resolves(root, page, link))
      .map((link) => `${page}: ${link}`),
  );
}

function resolves(root: string, page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : join(dirname(page), path);
  if (target.startsWith('..') || !existsSync(join(root, target))) return false;
  return anchor === undefined || !target.endsWith('.md') || anchorsOf(join(root, target)).includes(anchor);
}

function anchorsOf(file: string): string[] {
  return Array.from(proseOf(file).matchAll(/^#+ (.*)/gm), ([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** The text without its code blocks. */
function proseOf(file: string): string {
  return readFileSync(file, 'utf8').replace(/^ *```[^]*?^ *```/gm, '');
}
