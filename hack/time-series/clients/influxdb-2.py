import json
import sys

from influxdb_client import InfluxDBClient

api = InfluxDBClient(url=sys.argv[1], token='lab:lab', org='lab').query_api()
for query in sys.argv[2:]:
    print(json.dumps([[record.values for record in table] for table in api.query(query)], default=str))
