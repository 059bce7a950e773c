"""requests, uvicorn and grpcio with their default settings."""
import sys

if sys.argv[2] == 'client':
    import client
    client.run()
else:
    import backend
    backend.serve(int(sys.argv[3]), sys.argv[4], sys.argv[5] == 'tls')
