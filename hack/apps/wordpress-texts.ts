/** What the users of the WordPress tests write. The texts are model-written. */

/** What the block editor saves for a paragraph, a link and a code sample. */
export const CONTENT = `<!-- wp:paragraph --><p>It's <a href="https://example.com/?a=1&amp;b=2">here</a>.</p><!-- /wp:paragraph -->
<!-- wp:html --><script>console.log(1)</script><!-- /wp:html -->
<!-- wp:code --><pre><code>select name from users where id = 1; cat /etc/hosts</code></pre><!-- /wp:code -->`;
export const [PARAGRAPH = ''] = CONTENT.split('\n');
export const DESCRIPTION =
  'Pat\'s <em>best</em> tips & tricks (2020), from <a href="https://example.com/">our shop</a>.';
/** After a semicolon, `find` and `time` look like shell commands. */
export const TAGLINE = 'Tips & tricks; find more';
export const ALTERNATIVE_TEXT = 'A station clock; time to leave';
export const CSS =
  '/* Brand */ @import url("../../fonts.css"); a > b { color: var(--wp--preset--color--base); }';
export const PASSWORD = 'x$(id)`ls`;<!--9';
export const COMMENTS = [
  'Thanks! I\'d <em>also</em> read <a href="https://example.com/a?b=1&c=2" title="More">this</a>.',
  '<blockquote cite="https://example.com/">Select one -- or both</blockquote>\r\n<strong>Yes</strong> ;) <code>a = 1</code>',
];

export function xmlRpcPost(text: string): Blob {
  const content = `<struct><member><name>post_content</name><value><![CDATA[${text}]]></value></member></struct>`;
  const values = ['1', 'admin', 'secret', content].map((value) => `<param><value>${value}</value></param>`);
  const call = `<?xml version="1.0"?><methodCall><methodName>wp.newPost</methodName><params>${values.join('')}</params></methodCall>`;
  return new Blob([call], { type: 'text/xml' });
}
