/*
 * The web site of the origin. /text/SIZE/… is HTML and /image/SIZE/… is an image of SIZE bytes, taken from the start of
 * the file that SITE_TEXT names. /plain/SIZE/… is the same HTML for a route without a cache, and /private/SIZE/…
 * sets a cookie and must not be cached. /site-requests returns the number of these requests so far, from which the hit
 * ratio of a cache follows.
 */
enum { SITE_FILES = 64, SITE_BYTES = 1 << 20 };

struct site_file {
  const char *type;
  const char *caching;
  size_t size;
  struct blob response;
};

static const char public_fields[] = "Cache-Control: max-age=3600";
static const char private_fields[] = "Cache-Control: private\r\nSet-Cookie: seen=0123456789abcdef0123456789abcdef; Path=/; Secure";

static struct site_file site_files[SITE_FILES];
static char site_text[SITE_BYTES];
static size_t site_text_length;
static unsigned long site_requests;

static void open_site() {
  const char *name = getenv("SITE_TEXT");
  FILE *file = name ? fopen(name, "r") : nullptr;
  if (!file) return;
  site_text_length = fread(site_text, 1, sizeof site_text, file);
  fclose(file);
}

static struct blob make_site_response(size_t size, const char *type, const char *caching) {
  char head[1024], date[64];
  time_t now = time(nullptr);
  strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S GMT", gmtime(&now));
  int length = snprintf(head, sizeof head,
                        "HTTP/1.1 200 OK\r\n"
                        "Server: origin\r\n"
                        "Date: %s\r\n"
                        "Content-Type: %s\r\n"
                        "Content-Length: %zu\r\n"
                        "Last-Modified: Sun, 29 Nov 2020 10:00:00 GMT\r\n"
                        "ETag: \"site-%zu\"\r\n"
                        "%s\r\n"
                        "Accept-Ranges: bytes\r\n\r\n",
                        date, type, size, size, caching);
  struct blob blob = {malloc(length + size), length + size};
  memcpy(blob.bytes, head, length);
  for (size_t i = 0; i < size; i++) blob.bytes[length + i] = site_text[i % site_text_length];
  return blob;
}

static const struct blob *site_file(const char *type, const char *caching, size_t size) {
  site_requests++;
  for (struct site_file *file = site_files; file < site_files + SITE_FILES; file++) {
    if (!file->type) *file = (struct site_file){type, caching, size, make_site_response(size, type, caching)};
    if (file->size == size && file->caching == caching && !strcmp(file->type, type)) return &file->response;
  }
  return nullptr;
}

static const struct blob *site_count() {
  static char response[128];
  static struct blob blob = {response, 0};
  blob.length = snprintf(response, sizeof response, "HTTP/1.1 200 OK\r\nContent-Length: 20\r\n\r\n%20lu", site_requests);
  return &blob;
}

/* nullptr when the path is not part of the site. */
static const struct blob *site_response(const char *path) {
  if (site_text_length == 0) return nullptr;
  if (!strncmp(path, "/text/", 6)) return site_file("text/html", public_fields, strtoul(path + 6, nullptr, 10));
  if (!strncmp(path, "/plain/", 7)) return site_file("text/html", public_fields, strtoul(path + 7, nullptr, 10));
  if (!strncmp(path, "/image/", 7)) return site_file("image/webp", public_fields, strtoul(path + 7, nullptr, 10));
  if (!strncmp(path, "/private/", 9)) return site_file("text/html", private_fields, strtoul(path + 9, nullptr, 10));
  return strncmp(path, "/site-requests", 14) ? nullptr : site_count();
}
