import os
import sys
import threading
from urllib.parse import urlencode, urlsplit

import grpc
import requests

from call import DIRECTORY, Call, Digest, chunks, pause

CA_FILE = os.path.join(DIRECTORY, 'ca.pem')


def report(**fields):
    os.write(1, (urlencode(fields) + '\n').encode())


class Upload:
    """requests sends a Content-Length for a body that has a length."""

    def __init__(self, call):
        self.call = call

    def __iter__(self):
        return chunks(self.call.upload, self.call.uploadChunk, self.call.uploadGapMs)

    def __len__(self):
        return self.call.upload


class Session:
    def __init__(self, protocol, origin):
        self.is_closed = False
        self.exchange = self.over_grpc if protocol == 'grpc' else self.over_http
        options = [('grpc.use_local_subchannel_pool', 1)]
        if protocol != 'grpc':
            self.client = requests.Session()
        elif origin.scheme == 'http':
            self.client = grpc.insecure_channel(origin.netloc, options)
        else:
            with open(CA_FILE, 'rb') as file:
                self.client = grpc.secure_channel(origin.netloc, grpc.ssl_channel_credentials(file.read()), options)

    def close(self):
        self.is_closed = True
        self.client.close()

    def perform(self, call):
        digest = Digest()
        try:
            result = self.exchange(call, digest, call.deadlineMs / 1000 or None)
        except Exception as error:
            result = {'error': repr(error)[-500:]}
        report(id=call.id, body=digest, **result)

    def read(self, body, call, digest):
        for chunk in body:
            is_first = digest.bytes == 0
            digest.add(chunk)
            if is_first or call.watch:
                report(id=call.id, progress=1)
            pause(call.readGapMs + is_first * call.readPauseMs)
            if self.is_closed or 0 < call.cancelAfter <= digest.bytes:
                return

    def over_http(self, call, digest, timeout):
        method, body = 'GET', None
        if call.upload:
            method, body = 'POST', Upload(call) if call.sized else iter(Upload(call))
        options = {'headers': {'X-Token': call['token']}, 'verify': CA_FILE, 'timeout': timeout}
        with self.client.request(method, call['url'], data=body, stream=True, **options) as response:
            self.read(response.iter_content(call.buffer), call, digest)
        field = response.headers.get
        return {'status': response.status_code, 'note': field('x-note', ''), 'received': field('x-received', '')}

    def over_grpc(self, call, digest, timeout):
        metadata = [('x-backend', call['backend']), ('x-call', call['query']), ('x-token', call['token'])]
        stream = self.client.stream_stream(call['path'])(iter(Upload(call)), timeout, metadata)
        try:
            self.read(stream, call, digest)
            stream.cancel()
        except grpc.RpcError:
            pass  # The status tells why.
        received = dict(stream.trailing_metadata() or ()).get('x-received', '')
        note = stream.details() if stream.code() != grpc.StatusCode.OK else ''
        return {'status': stream.code().value[0], 'note': note, 'received': received}


def run():
    sessions = {}
    for line in sys.stdin:
        call = Call(line.strip())
        if call['command'] == 'open':
            sessions[call.session] = Session(call['protocol'], urlsplit(call['origin']))
        elif call['command'] == 'close':
            sessions.pop(call.session).close()
        else:
            threading.Thread(target=sessions[call.session].perform, args=[call], daemon=True).start()
    os._exit(0)
