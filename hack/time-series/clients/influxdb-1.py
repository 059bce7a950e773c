import json
import sys
from urllib.parse import urlsplit

from influxdb import InfluxDBClient

url = urlsplit(sys.argv[1])
client = InfluxDBClient(url.hostname, url.port, database='lab')
for index, query in enumerate(sys.argv[2:]):
    # JSON keeps the difference between 5 and 5.0.
    epoch = [None, None, 'ns', 's'][index % 4]
    results = client.query(query, epoch=epoch)
    print(json.dumps([each.raw for each in (results if isinstance(results, list) else [results])], sort_keys=True))
