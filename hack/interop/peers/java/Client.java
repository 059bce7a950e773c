import module java.base;
import module java.net.http;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;

/** One session. */
class Client {
  final HttpClient client;
  volatile boolean isClosed;

  Client(Peer.Call command, SSLContext tls) {
    var builder = HttpClient.newBuilder().sslContext(tls);
    // Without TLS, the default stays: a request over HTTP/1.1 that offers an upgrade to h2c.
    if (command.get("protocol").equals("h1") && command.get("origin").startsWith("https"))
      builder.version(HttpClient.Version.HTTP_1_1);
    client = builder.build();
  }

  static void run() throws Exception {
    var tls = trustTestAuthority();
    var sessions = new HashMap<String, Client>();
    var threads = Executors.newCachedThreadPool();
    for (String line; (line = IO.readln()) != null; ) {
      var call = new Peer.Call(line);
      var session = sessions.get(call.get("session"));
      switch (call.get("command")) {
        case "open" -> sessions.put(call.get("session"), new Client(call, tls));
        // Java closes the connections when it collects the client.
        case "close" -> sessions.remove(call.get("session")).isClosed = true;
        default -> threads.execute(() -> session.perform(call));
      }
    }
    System.exit(0);
  }

  static SSLContext trustTestAuthority() throws Exception {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (var file = Files.newInputStream(Peer.directory.resolve("ca.pem"))) {
      store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(file));
    }
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  static String field(String name, Object value) {
    return "&" + name + "=" + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
  }

  void perform(Peer.Call call) {
    var digest = new Peer.Digest();
    String result;
    try {
      result = exchange(call, digest);
    } catch (Exception error) {
      result = field("error", error + (error.getCause() == null ? "" : ": " + error.getCause()));
    }
    System.out.println("id=" + call.get("id") + field("body", digest) + result);
  }

  String exchange(Peer.Call call, Peer.Digest digest) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(call.get("url"))).header("X-Token", call.get("token"));
    if (call.has("deadlineMs")) request.timeout(Duration.ofMillis(call.number("deadlineMs")));
    if (call.has("upload")) {
      var body = BodyPublishers.ofInputStream(() -> call.body("upload", "uploadChunk", "uploadGapMs"));
      request.POST(call.has("sized") ? BodyPublishers.fromPublisher(body, call.number("upload")) : body);
    }
    var response = client.send(request.build(), BodyHandlers.ofInputStream());
    try (InputStream body = response.body()) {
      byte[] buffer = new byte[call.number("buffer")];
      for (int count; !isClosed && (count = body.read(buffer)) >= 0; ) {
        boolean isFirst = digest.bytes == 0;
        digest.add(buffer, count);
        if (isFirst || call.has("watch")) System.out.println("progress=1&id=" + call.get("id"));
        Peer.pause(call.number("readGapMs") + (isFirst ? call.number("readPauseMs") : 0));
        if (call.has("cancelAfter") && digest.bytes >= call.number("cancelAfter")) break;
      }
    }
    var headers = response.headers();
    return field("status", response.statusCode())
        + field("note", headers.firstValue("X-Note").orElse(""))
        + field("received", headers.firstValue("X-Received").orElse(""));
  }
}
