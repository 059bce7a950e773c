import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.http2.Http2Protocol;
import org.apache.tomcat.util.net.SSLHostConfig;
import org.apache.tomcat.util.net.SSLHostConfigCertificate;

/** Tomcat with its default limits. ../../call.ts has the contract, and ../java/Peer.java the helpers. */
public class TomcatBackend extends HttpServlet {
  public static void main(String[] args) throws Exception {
    Peer.pattern = Files.readAllBytes(Path.of(args[0], "pattern"));
    var tomcat = new Tomcat();
    tomcat.setPort(Integer.parseInt(args[2]));
    var connector = tomcat.getConnector();
    connector.setProperty("address", "127.0.0.1");
    if (args[3].equals("h2")) {
      connector.addUpgradeProtocol(new Http2Protocol());
      // With asynchronous I/O, the thread that sets up a connection reads from it once more, while another may be
      // parsing already. On a busy machine, Tomcat then takes body bytes for a frame header, also without a proxy.
      if (!connector.setProperty("useAsyncIO", "false")) throw new IllegalStateException("useAsyncIO is unknown");
    }
    if (args[4].equals("tls")) {
      var host = new SSLHostConfig();
      var certificate = new SSLHostConfigCertificate(host, SSLHostConfigCertificate.Type.UNDEFINED);
      certificate.setCertificateFile(Path.of(args[0], "server.pem").toString());
      host.addCertificate(certificate);
      connector.addSslHostConfig(host);
      connector.setProperty("SSLEnabled", "true");
      connector.setScheme("https");
    }
    Tomcat.addServlet(tomcat.addContext("", null), "peer", new TomcatBackend()).addMapping("/*");
    tomcat.start();
    System.out.println("listening");
    tomcat.getServer().await();
  }

  @Override
  protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
    var call = new Peer.Call(request.getQueryString());
    var received = new Peer.Digest();
    Peer.pause(call.number("stallMs"));
    byte[] buffer = new byte[call.number("buffer")];
    for (int count; (count = request.getInputStream().read(buffer)) >= 0; ) {
      received.add(buffer, count);
      if (call.has("earlyAfter") && received.bytes >= call.number("earlyAfter")) break;
    }
    Peer.pause(call.number("delayMs"));
    response.setStatus(call.number("status"));
    response.setContentType(call.get("type"));
    response.setHeader("X-Received", received.toString());
    response.setHeader("X-Note", call.get("note"));
    if (call.has("sized")) response.setContentLength(call.number("size"));
    if (call.has("watch")) response.setHeader("X-Accel-Buffering", "no");
    InputStream body = call.body("size", "chunk", "gapMs");
    buffer = new byte[Math.min(call.number("chunk"), call.number("size"))];
    for (int count; (count = body.read(buffer)) >= 0; ) {
      response.getOutputStream().write(buffer, 0, count);
      response.flushBuffer();
    }
  }
}
