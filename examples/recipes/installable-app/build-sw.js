import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const hashOf = (content) => createHash('sha256').update(content).digest('base64');

const files = readdirSync('dist', { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.(html|js|css|webmanifest|png|svg|woff2)$/.test(path) && path !== 'sw.js')
  .map((path) => ({
    url: path === 'index.html' ? '/' : `/${path.replaceAll('\\', '/')}`,
    integrity: `sha256-${hashOf(readFileSync(`dist/${path}`))}`,
  }));
const list = JSON.stringify(files);
const constants = `const VERSION = '${hashOf(list)}';\nconst FILES = ${list};\n`;
writeFileSync('dist/sw.js', constants + readFileSync('sw.js', 'utf8'));
