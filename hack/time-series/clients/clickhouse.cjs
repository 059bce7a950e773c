const { createClient } = require('@clickhouse/client');

async function main([url, ...queries]) {
  const client = createClient({ url });
  for (const [index, query] of queries.entries()) {
    const result = await client.query({ query, ...(index % 3 === 2 && { format: 'JSONEachRow' }) });
    const rows = await result.json();
    // These depend on how the query was executed.
    const varying = { statistics: undefined, rows_before_limit_at_least: undefined };
    console.log(JSON.stringify(Array.isArray(rows) ? rows : { ...rows, ...varying }));
  }
  await client.close();
}

void main(process.argv.slice(2));
