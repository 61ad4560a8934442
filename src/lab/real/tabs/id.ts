import * as v from 'valibot';
import { ID_PATTERN } from '../../../cluster/lab.ts';

/** The id of a page or a member. */
export const Id = v.pipe(v.string(), v.regex(ID_PATTERN));
