const { InfluxDB } = require('influx');

async function main([url, ...queries]) {
  const client = new InfluxDB(`${url}/lab`);
  for (const query of queries) console.log(JSON.stringify(await client.query(query)));
}

void main(process.argv.slice(2));
