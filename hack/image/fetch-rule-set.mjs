/**
 * Unpacks a release of the OWASP Core Rule Set for the image: fetch-rule-set.mjs DIRECTORY [RELEASE]. RELEASE is a version
 * or the URL of a .tar.gz, optionally followed by `#sha256=…`. Without one, the directory stays empty.
 */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync } from 'node:fs';

const [directory, release = ''] = process.argv.slice(2);

function fail(message) {
  console.error(`CORE_RULE_SET: ${message}`);
  process.exit(1);
}

mkdirSync(directory, { recursive: true });
if (release !== '') {
  const [source, checksum] = release.split('#sha256=');
  const version = /^v?(\d+\.\d+\.\d+)$/.exec(source)?.[1];
  const url = version
    ? `https://github.com/coreruleset/coreruleset/archive/refs/tags/v${version}.tar.gz`
    : source;
  if (!/^https?:\/\//.test(url)) fail(`${source} is neither a version such as 4.28.0 nor a URL`);
  const response = await fetch(url).catch((error) =>
    fail(`${url}: ${error.cause?.message ?? error.message}`),
  );
  if (!response.ok) fail(`${url} responds with ${response.status}`);
  const archive = Buffer.from(await response.arrayBuffer());
  const actual = hash('sha256', archive);
  if (checksum !== undefined && checksum !== actual) fail(`${url} has the checksum ${actual}`);
  console.log(`${url}#sha256=${actual}`);
  const unwanted = ['tests', 'docs', 'util', 'regex-assembly', '.git*'].map((name) => `--exclude=${name}`);
  execFileSync('tar', ['-xz', '-C', directory, '--strip-components=1', '--no-same-owner', ...unwanted], {
    input: archive,
  });
  if (!existsSync(`${directory}/rules`)) fail(`${url} has no rules directory`);
}
