import module java.base;

/** Java's HttpClient and Jetty with their default settings. ../../call.ts has the contract. */
public class Peer {
  static Path directory;
  static byte[] pattern;

  public static void main(String[] args) throws Exception {
    directory = Path.of(args[0]);
    pattern = Files.readAllBytes(directory.resolve("pattern"));
    if (args[1].equals("client")) Client.run();
    else Backend.serve(Integer.parseInt(args[2]), args[3]);
  }

  static void pause(int ms) {
    try {
      if (ms > 0) Thread.sleep(ms);
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    }
  }

  static class Call extends HashMap<String, String> {
    Call(String query) {
      for (String field : query.split("&")) {
        String[] parts = field.split("=", 2);
        put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    }

    int number(String name) {
      return Integer.parseInt(get(name));
    }

    boolean has(String name) {
      return number(name) != 0;
    }

    /** The pattern in chunks, with a pause between them. The arguments name fields of the call. */
    InputStream body(String sizeField, String chunkField, String gapField) {
      int size = number(sizeField), chunk = number(chunkField), gapMs = number(gapField);
      return new InputStream() {
        int offset;

        @Override
        public int read() {
          throw new UnsupportedOperationException();
        }

        @Override
        public int read(byte[] target, int start, int room) {
          if (offset == size) return -1;
          if (offset > 0 && offset % chunk == 0) pause(gapMs);
          int from = offset % pattern.length;
          int count = Math.min(Math.min(room, size - offset), Math.min(chunk - offset % chunk, pattern.length - from));
          System.arraycopy(pattern, from, target, start, count);
          offset += count;
          return count;
        }
      };
    }
  }

  static class Digest {
    final CRC32 crc = new CRC32();
    long bytes;

    void add(byte[] chunk, int count) {
      crc.update(chunk, 0, count);
      bytes += count;
    }

    @Override
    public String toString() {
      return bytes + ":" + crc.getValue();
    }
  }
}
