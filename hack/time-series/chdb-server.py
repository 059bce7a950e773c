"""
ClickHouse's HTTP interface for chdb, which is the ClickHouse engine as a library. Usage: PORT DIRECTORY.

The engine evaluates queries and writes every format. This file adds what the library lacks: URL settings, sessions,
query IDs, gzip, and the additions to Native blocks that client_protocol_version asks for.
"""
import gzip
import re
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

from chdb import _chdb

PORT, DIRECTORY = int(sys.argv[1]), sys.argv[2]
NO_SETTINGS = {'query', 'query_id', 'session_id', 'default_format', 'client_protocol_version', 'wait_end_of_query'}
CONTENT_TYPES = {
    'JSON': 'application/json; charset=UTF-8',
    'JSONCompact': 'application/json; charset=UTF-8',
    'JSONEachRow': 'application/x-ndjson; charset=UTF-8',
    'CSVWithNames': 'text/csv; charset=UTF-8; header=present',
    'Native': 'application/octet-stream',
}
FORMAT = re.compile(r'\sFORMAT\s+(\w+)\s*$')
BLOCK_INFO = b'\x01\x00\x02\xff\xff\xff\xff\x00'
ENCODING_VERSION = 54454

# The engine stops when its last connection closes.
first_connection = _chdb.connect(DIRECTORY)
sessions = {}
running = set()
lock = threading.Lock()
# The library is used by one thread at a time.
engine_lock = threading.Lock()


def sized(text):
    length, prefix = len(text), b''
    while length >= 128:
        prefix += bytes([128 + length % 128])
        length //= 128
    return prefix + bytes([length]) + text


def frame_native(connection, statement, body, version):
    """Finds the blocks and columns of the engine's output by their names and types."""
    description = connection.query(f'DESCRIBE ({statement}) SETTINGS print_pretty_type_names = 0', 'TSVRaw').bytes()
    columns = [line.split(b'\t')[:2] for line in description.splitlines()]
    # Without a protocol version, the engine leaves out the time zone of a DateTime.
    plain = [sized(name) + sized(b'DateTime' if kind.startswith(b'DateTime(') else kind) for name, kind in columns]
    start = re.compile(re.escape(bytes([len(columns)])) + rb'[\x80-\xff]{0,2}[\x00-\x7f]' + re.escape(plain[0]))
    framed, at = b'', 0
    while block := start.search(body, at):
        framed += body[at : block.start()] + BLOCK_INFO
        at = block.start()
        for heading, (name, kind) in zip(plain, columns):
            found = body.index(heading, at)
            framed += body[at:found] + sized(name) + sized(kind) + b'\x00' * (version >= ENCODING_VERSION)
            at = found + len(heading)
    return framed + body[at:]


def evaluate(parameters, text):
    named = FORMAT.search(text)
    output = named[1] if named else parameters.get('default_format', 'TabSeparated')
    statement = FORMAT.sub('', text)
    # A session is the list of statements that changed it.
    history = sessions.setdefault(parameters['session_id'], []) if 'session_id' in parameters else []
    settings = [f"SET {name} = '{value}'" for name, value in parameters.items() if name not in NO_SETTINGS]
    connection = _chdb.connect(DIRECTORY)
    try:
        for preparation in history + settings:
            connection.query(preparation, 'TSV')
        body = connection.query(statement, output).bytes()
        if statement.startswith(('SET ', 'CREATE TEMPORARY ')):
            history.append(statement)
        version = int(parameters.get('client_protocol_version', 0))
        if output == 'Native' and version > 0 and body:
            body = frame_native(connection, statement, body, version)
        return output, body
    finally:
        connection.close()


def exclusively(parameters, text):
    """ClickHouse refuses a query whose ID or session is in use."""
    names = {(name, parameters[name]) for name in ('query_id', 'session_id') if name in parameters}
    with lock:
        if names & running:
            raise RuntimeError('Code: 373. DB::Exception: The session or query ID is in use')
        running.update(names)
    try:
        with engine_lock:
            return evaluate(parameters, text)
    finally:
        with lock:
            running.difference_update(names)


class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'
    disable_nagle_algorithm = True

    def do_GET(self):
        parameters = dict(parse_qsl(urlsplit(self.path).query))
        text = parameters.get('query', '') + self.read_body().decode()
        try:
            output, body = exclusively(parameters, text or 'SELECT 1')
            status = 200
        except Exception as error:
            status, output, body = 400, None, str(error).encode()
        self.send_response(status)
        self.send_header('Content-Type', CONTENT_TYPES.get(output, 'text/tab-separated-values; charset=UTF-8'))
        if output:
            self.send_header('X-ClickHouse-Format', output)
        if 'gzip' in self.headers.get('Accept-Encoding', ''):
            body = gzip.compress(body, 1)
            self.send_header('Content-Encoding', 'gzip')
        self.send_header('Content-Length', str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def read_body(self):
        if self.headers.get('Transfer-Encoding') != 'chunked':
            return self.rfile.read(int(self.headers.get('Content-Length', 0)))
        body = b''
        while True:
            length = int(self.rfile.readline(), 16)
            body += self.rfile.read(length + 2)[:length]
            if length == 0:
                return body

    def log_message(self, *_):
        pass


class Server(ThreadingHTTPServer):
    request_queue_size = 128


Server(('127.0.0.1', PORT), Handler).serve_forever()
