/** git-server PORT: serves the Git repositories in the home directory over HTTP, for reading. */
import { execFile } from 'node:child_process';
import { createServer } from 'node:http';
import { homedir } from 'node:os';

createServer((request, response) => {
  const [path, query = ''] = (request.url ?? '').split('?');
  const env = {
    ...process.env,
    GIT_PROJECT_ROOT: homedir(),
    GIT_HTTP_EXPORT_ALL: '1',
    REQUEST_METHOD: request.method,
    PATH_INFO: path,
    QUERY_STRING: query,
    CONTENT_TYPE: request.headers['content-type'],
    HTTP_CONTENT_ENCODING: request.headers['content-encoding'],
  };
  const { stdin } = execFile(
    'git',
    ['http-backend'],
    { env, encoding: 'buffer', maxBuffer: 2 ** 26 },
    (_, output) => {
      const end = output.indexOf('\r\n\r\n');
      const head = output.subarray(0, end).toString();
      response.writeHead(Number(/^Status: (\d+)/m.exec(head)?.[1] ?? 200), {
        'content-type': /^Content-Type: (.*)/m.exec(head)?.[1] ?? 'text/plain',
      });
      response.end(output.subarray(end + 4));
    },
  );
  // Git reads no body of a GET, and may have ended already.
  if (stdin) request.pipe(stdin).on('error', () => undefined);
}).listen(Number(process.argv[2]), '127.0.0.1');
