import { execFile } from 'node:child_process';
import { text } from 'node:stream/consumers';

/** `site` is the address of the app's page. `userOf` is your site's login check. */
export function keepEndpoint({ site, profile, userOf, command = 'node_modules/.bin/tabraft' }) {
  return async (request, response) => {
    const reply = (status, message) => void response.writeHead(status).end(message);
    if (request.method !== 'POST') return reply(405, 'Use POST.');
    if (!(await userOf(request))) return reply(401, 'Sign in first.');

    // The visitor sends only the secret, so they cannot choose which page the keeper opens.
    const isShort = Number(request.headers['content-length']) < 100;
    const invitation = isShort ? await text(request).catch(() => '') : '';
    if (!/^#c=[\w-]{22}$/.test(invitation)) return reply(400, 'That is not a member link.');

    const child = execFile(command, ['keep', '--profile', profile, '--add'], (error, _output, problem) => {
      if (error === null) return reply(204);
      console.error(problem || error.message);
      reply(503, 'This site cannot keep another room now.');
    });
    child.stdin.on('error', () => {}); // the callback reports it
    child.stdin.end(site + invitation);
  };
}
