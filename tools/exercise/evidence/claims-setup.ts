// Puts one of the student's rules in place of the built-in one before the paper tests load.

import { RULES } from '../../../src/core/raft/rules.ts';
import { SHIPPED_RULES } from '../../explore/shipped/raft.ts';
import { rulesOf, type RuleName } from '../solution/adapter.ts';
import { compile, load } from '../solution/file.ts';

const { code } = await compile(process.env['EXERCISE_FILE'] ?? '');
Object.assign(RULES, SHIPPED_RULES, rulesOf(load(code), [process.env['EXERCISE_RULE'] as RuleName]));
