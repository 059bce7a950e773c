import asyncio
import os
import signal
import socket
from concurrent.futures import ThreadPoolExecutor

import grpc
import uvicorn

from call import DIRECTORY, Call, Digest, chunks, pause


async def application(scope, receive, send):
    call, received = Call(scope['query_string'].decode()), Digest()
    await asyncio.sleep(call.stallMs / 1000)
    while not 0 < call.earlyAfter <= received.bytes:
        message = await receive()
        received.add(message.get('body', b''))
        if not message.get('more_body'):
            break
    await asyncio.sleep(call.delayMs / 1000)
    headers = {'content-type': call['type'], 'x-received': str(received), 'x-note': call['note']}
    if call.sized:
        headers['content-length'] = call['size']
    if call.watch:
        headers['x-accel-buffering'] = 'no'
    fields = [(name.encode(), value.encode()) for name, value in headers.items()]
    await send({'type': 'http.response.start', 'status': call.status, 'headers': fields})

    async def disconnect():
        while (await receive())['type'] != 'http.disconnect':
            pass

    # Starlette's streaming responses watch for a disconnect in the same way.
    disconnected = asyncio.ensure_future(disconnect())
    for index, chunk in enumerate(chunks(call.size, call.chunk)):
        await asyncio.sleep(call.gapMs / 1000 if index else 0)
        if disconnected.done():
            return
        await send({'type': 'http.response.body', 'body': chunk, 'more_body': True})
    await send({'type': 'http.response.body'})


def handle_grpc(messages, context):
    call, received = Call(dict(context.invocation_metadata())['x-call']), Digest()
    pause(call.stallMs)
    for message in messages:
        received.add(message)
        if 0 < call.earlyAfter <= received.bytes:
            break
    pause(call.delayMs)
    context.set_trailing_metadata([('x-received', str(received))])
    yield from chunks(call.size, call.chunk, call.gapMs)
    if call.status:
        context.abort(next(code for code in grpc.StatusCode if code.value[0] == call.status), call['note'])


def serve(port, protocol, secure):
    if protocol == 'grpc':
        methods = {'Call': grpc.stream_stream_rpc_method_handler(handle_grpc)}
        server = grpc.server(ThreadPoolExecutor(300), [grpc.method_handlers_generic_handler('interop.Peer', methods)])
        server.add_insecure_port(f'127.0.0.1:{port}')
        server.start()
        signal.signal(signal.SIGTERM, lambda *_: server.stop(300))
        print('listening')
        server.wait_for_termination()
        return
    certificate = os.path.join(DIRECTORY, 'server.pem') if secure else None
    config = uvicorn.Config(application, lifespan='off', log_level='warning', ssl_certfile=certificate)
    listener = socket.create_server(('127.0.0.1', port), reuse_port=True)
    print('listening')
    uvicorn.Server(config).run([listener])
