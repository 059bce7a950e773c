// Kestrel with its default settings. ../../call.ts has the contract.
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Core;

var pattern = File.ReadAllBytes(Path.Join(args[0], "pattern"));
byte[] twice = [.. pattern, .. pattern];
var crcTable = new uint[256];
for (uint index = 0; index < 256; index++) {
  var value = index;
  for (var bit = 0; bit < 8; bit++) value = (value & 1) == 1 ? 0xedb88320 ^ (value >> 1) : value >> 1;
  crcTable[index] = value;
}

var builder = WebApplication.CreateBuilder();
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.WebHost.ConfigureKestrel(server => server.Listen(IPAddress.Loopback, int.Parse(args[2]), listener => {
  listener.Protocols = args[3] == "h1" ? HttpProtocols.Http1 : HttpProtocols.Http2;
  if (args[4] == "tls") listener.UseHttps(X509Certificate2.CreateFromPemFile(Path.Join(args[0], "server.pem")));
}));
var app = builder.Build();
app.Run(Respond);
await app.StartAsync();
Console.WriteLine("listening");
await app.WaitForShutdownAsync();

async Task Respond(HttpContext context) {
  var (call, response) = (context.Request.Query, context.Response);
  int Number(string name) => int.Parse(call[name]);

  await Task.Delay(Number("stallMs"));
  var buffer = new byte[Number("buffer")];
  var (received, crc) = (0L, uint.MaxValue);
  for (int count; (count = await context.Request.Body.ReadAsync(buffer)) > 0;) {
    for (var at = 0; at < count; at++) crc = crcTable[(crc ^ buffer[at]) & 255] ^ (crc >> 8);
    received += count;
    if (Number("earlyAfter") > 0 && received >= Number("earlyAfter")) break;
  }
  await Task.Delay(Number("delayMs"));
  var (size, chunk) = (Number("size"), Number("chunk"));
  response.StatusCode = Number("status");
  response.ContentType = call["type"];
  response.Headers["X-Received"] = $"{received}:{~crc}";
  response.Headers["X-Note"] = call["note"];
  if (Number("sized") > 0) response.ContentLength = size;
  if (Number("watch") > 0) response.Headers["X-Accel-Buffering"] = "no";
  for (var offset = 0; offset < size && !context.RequestAborted.IsCancellationRequested; offset += chunk) {
    if (offset > 0) await Task.Delay(Number("gapMs"));
    await response.Body.WriteAsync(twice.AsMemory(offset % pattern.Length, Math.Min(chunk, size - offset)));
  }
}
