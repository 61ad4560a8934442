// The project's own lint rules. `.oxlintrc.json` says where each one applies.

import { textsApart } from './texts-apart.mjs';

/** A rule that reports every node that matches a selector, with the selector's message. */
function forbid(messages) {
  return {
    meta: { type: 'suggestion', schema: [] },
    create: (context) =>
      Object.fromEntries(
        Object.entries(messages).map(([selector, message]) => [
          selector,
          (node) => context.report({ node, message }),
        ]),
      ),
  };
}

const TUPLE_ASSIGNMENT = [
  "VariableDeclarator[id.type='ArrayPattern'] > ArrayExpression.init",
  "AssignmentExpression[left.type='ArrayPattern'] > ArrayExpression.right",
]
  .map((tuple) => `${tuple}:not(:has(> SpreadElement))`)
  .join(', ');

export default {
  meta: { name: 'tabraft' },
  rules: {
    'no-await': forbid({ AwaitExpression: 'The core is synchronous.' }),
    // These idioms only shape lines. A true swap needs a comment that disables the rule.
    'one-statement-a-line': forbid({
      'SpreadElement > :matches(ObjectExpression, ArrayExpression)':
        'Write the items of the literal in place of the spread.',
      [TUPLE_ASSIGNMENT]: 'Write one assignment a line.',
    }),
    'texts-apart': textsApart,
  },
};
