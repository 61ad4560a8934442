import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { deflateSync } from 'node:zlib';
import * as v from 'valibot';
import { messageOf } from '../../../src/core/common/error-text.ts';
import { LINK_PREFIX, MAX_JSON_BYTES, MAX_LINK_LENGTH } from '../../../src/lab/counterexample/link.ts';
import { RecordingSchema, type Recording } from '../../../src/lab/counterexample/recording.ts';

const LAB = 'http://localhost:5173/';
/** Many terminals cannot open a longer link. */
const MAX_PRINTED_LENGTH = 2000;
const LOGS = join(import.meta.dirname, '../../../logs');
const INVITATION = 'To step through this run in the lab, run "npm start" and open';

/** Says how to watch the counterexample. A long link goes into a file in `directory`, which redirects to it. */
export function invitationTo(recording: Recording, directory = LOGS): string {
  const json = Buffer.from(JSON.stringify(recording));
  const link = LAB + LINK_PREFIX + deflateSync(json, { level: 9 }).toString('base64url');
  if (json.length > MAX_JSON_BYTES || link.length > MAX_LINK_LENGTH || !v.is(RecordingSchema, recording))
    return 'This run exceeds the limits of what the lab can show.';
  if (link.length <= MAX_PRINTED_LENGTH) return `${INVITATION}\n${link}`;
  const hash = createHash('sha256').update(link).digest('hex').slice(0, 8);
  const file = join(directory, `counterexample-${hash}.html`);
  try {
    mkdirSync(directory, { recursive: true });
    writeFileSync(file, redirectTo(link));
  } catch (error) {
    return `Cannot save the link (${messageOf(error)}).\n${INVITATION}\n${link}`;
  }
  return `${INVITATION}\n${pathToFileURL(file).href}`;
}

function redirectTo(link: string): string {
  return `<!doctype html>
<meta charset="utf-8">
<title>Counterexample</title>
<meta http-equiv="refresh" content="0; url=${link}">
`;
}
