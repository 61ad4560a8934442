/** The attributes whose values users read or hear. */
const ATTRIBUTES = 'aria-label|aria-roledescription|aria-description|alt|title|placeholder|label|hint';
const ATTRIBUTE = new RegExp(`\\s(?:${ATTRIBUTES})="([^"]*)"`, 'g');
const TAG = /<[^>]*>/;
/** Stands for each expression of a template. */
const HOLE = '\0';

/** Signs, names in capitals and the name of the project are the same in every language. */
const WORD = /\b(?!tabraft\b)\w*[a-z]{2}/;
const SENTENCE = /^[A-Z][^ ]* [a-z]/;

/**
 * A component's texts belong in `src/lab/texts`, so that they can be translated. It
 * finds every text in a template, and whole sentences elsewhere, except those of errors.
 */
export const textsApart = {
  meta: {
    type: 'suggestion',
    schema: [],
    messages: {
      inline: 'Move "{{text}}" to the file of this feature in src/lab/texts.',
    },
  },
  create(context) {
    const report = (node, text) =>
      context.report({ node, messageId: 'inline', data: { text: text.trim().replace(/\s+/g, ' ') } });
    const checkSentence = (node, text) => {
      if (SENTENCE.test(text) && node.parent.type !== 'NewExpression') report(node, text);
    };
    return {
      Literal: (node) => checkSentence(node, String(node.value)),
      TemplateLiteral(node) {
        const { parent, quasis } = node;
        const source = quasis.map(({ value }) => value.raw).join(HOLE);
        if (parent.type !== 'TaggedTemplateExpression') {
          checkSentence(node, source.replaceAll(HOLE, '…'));
          return;
        }
        if (parent.tag.name !== 'html' && parent.tag.name !== 'svg') return;
        const texts = [...source.split(TAG), ...Array.from(source.matchAll(ATTRIBUTE), ([, text]) => text)];
        for (const text of texts.flatMap((one) => one.split(HOLE)))
          if (WORD.test(text))
            report(
              quasis.find(({ value }) => value.raw.includes(text)),
              text,
            );
      },
    };
  },
};
