import sys

import clickhouse_connect

url, *queries = sys.argv[1:]
client = clickhouse_connect.get_client(dsn=url)


def describe(query):
    result = client.query(query)
    return repr([result.column_names, [kind.name for kind in result.column_types], result.result_rows])


lines = [describe(query) for query in queries]
# The client has a session. After a SET, the rows that were cached for it no longer apply.
client.command("SET additional_table_filters = {'lab': 'v > 1'}")
lines[0] += describe(queries[0])
print('\n'.join(lines))
