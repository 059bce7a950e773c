import java.io.InputStream;
import java.io.OutputStream;
import org.eclipse.jetty.http2.server.HTTP2CServerConnectionFactory;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;

class Backend extends Handler.Abstract {
  static void serve(int port, String protocol) throws Exception {
    var server = new Server();
    var http = new HttpConfiguration();
    var factory = protocol.equals("h1") ? new HttpConnectionFactory(http) : new HTTP2CServerConnectionFactory(http);
    var connector = new ServerConnector(server, factory);
    connector.setHost("127.0.0.1");
    connector.setPort(port);
    connector.setReusePort(true);
    // Without these, SIGTERM does not drain, and draining ends a stream that is quiet for a second.
    server.setStopAtShutdown(true);
    server.setStopTimeout(300_000);
    connector.setShutdownIdleTimeout(30_000);
    server.addConnector(connector);
    server.setHandler(new Backend());
    server.start();
    System.out.println("listening");
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    var call = new Peer.Call(request.getHttpURI().getQuery());
    var received = new Peer.Digest();
    Peer.pause(call.number("stallMs"));
    InputStream upload = Content.Source.asInputStream(request);
    byte[] buffer = new byte[call.number("buffer")];
    for (int count; (count = upload.read(buffer)) >= 0; ) {
      received.add(buffer, count);
      if (call.has("earlyAfter") && received.bytes >= call.number("earlyAfter")) break;
    }
    Peer.pause(call.number("delayMs"));
    response.setStatus(call.number("status"));
    var headers = response.getHeaders();
    headers.put("Content-Type", call.get("type")).put("X-Received", received.toString()).put("X-Note", call.get("note"));
    if (call.has("sized")) headers.put("Content-Length", call.get("size"));
    if (call.has("watch")) headers.put("X-Accel-Buffering", "no");
    InputStream body = call.body("size", "chunk", "gapMs");
    OutputStream output = Content.Sink.asOutputStream(response);
    buffer = new byte[Math.min(call.number("chunk"), call.number("size"))];
    for (int count; (count = body.read(buffer)) >= 0; ) output.write(buffer, 0, count);
    output.close();
    callback.succeeded();
    return true;
  }
}
