const { InfluxDB } = require('@influxdata/influxdb-client');

async function main([url, ...queries]) {
  const api = new InfluxDB({ url, token: 'lab:lab' }).getQueryApi('lab');
  for (const query of queries) console.log(JSON.stringify(await api.collectRows(query)));
}

void main(process.argv.slice(2));
