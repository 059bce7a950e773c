// Browsers on many hosts, as an open loop over TLS. Two of three clients use HTTP/2, and the others HTTP/1.1.
// Of the requests, 40 % are for cacheable images, 50 % for private pages and 10 % are uploads; site.h serves them.
//
// Usage: browser-load CONTROL_PORT HOSTS CLIENTS RATE
//
// A request for /SECONDS?port=PORT at the control port runs the load for that long, and the response has the result.
// The clients keep their connections between runs, and open new ones to PORT.
package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"net/http"
	"os"
	"runtime"
	"runtime/debug"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"
)

const (
	imagesPerHost  = 5
	imageBytes     = 8000
	pageBytes      = 3000
	receiptBytes   = 20
	minUploadBytes = 200
	maxUploadBytes = 2200
	// Clients arrive one by one during this time, so their handshakes are spread over it.
	arrivalSeconds = 2
	requestTimeout = 10 * time.Second
	// Below this limit, garbage is collected only between runs, so that no collection adds to a latency.
	memoryLimit = 384 << 20
)

var (
	upload    = bytes.Repeat([]byte("event=1&"), maxUploadBytes/8)
	platforms = []string{"Windows NT 10.0; Win64; x64", "Macintosh; Intel Mac OS X 10_15_7", "Linux; Android 10; K", "X11; Linux x86_64"}
	languages = []string{"en-US,en;q=0.9", "de-DE,de;q=0.9,en;q=0.8", "fr-FR,fr;q=0.9", "ja,en-US;q=0.9,en;q=0.8", "pt-BR,pt;q=0.9"}
)

type browser struct {
	transport *http.Transport
	site      string
	// The headers that all requests of this client have.
	headers http.Header
	major   int
}

func newBrowser(index, hosts int, port *atomic.Int64, random *rand.Rand) *browser {
	major := 2
	if index%3 == 0 {
		major = 1
	}
	session := make([]byte, 32+random.Intn(200))
	random.Read(session)
	agent := "Mozilla/5.0 (%s) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.0.0 Safari/537.36"
	return &browser{
		major: major,
		site:  fmt.Sprintf("https://h%d.bench.test", index%hosts),
		headers: http.Header{
			"User-Agent":      {fmt.Sprintf(agent, platforms[random.Intn(len(platforms))], 120+random.Intn(20))},
			"Accept-Language": {languages[random.Intn(len(languages))]},
			"Accept-Encoding": {"gzip, deflate, br, zstd"},
			"Sec-Fetch-Site":  {"same-origin"},
			"Cookie":          {fmt.Sprintf("visitor=%d; theme=dark; session=%x", random.Int63(), session)},
		},
		transport: &http.Transport{
			ForceAttemptHTTP2:   major == 2,
			MaxConnsPerHost:     6,
			MaxIdleConnsPerHost: 6,
			// The group is the one of openssl.cnf.
			TLSClientConfig: &tls.Config{InsecureSkipVerify: true, CurvePreferences: []tls.CurveID{tls.CurveP256}},
			DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
				return new(net.Dialer).DialContext(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", port.Load()))
			},
		},
	}
}

type visit struct {
	method, path, accept, mode, destination string
	uploadBytes, responseBytes, referrer    int
}

func nextVisit(random *rand.Rand) visit {
	referrer := random.Intn(100_000)
	switch share := random.Intn(100); {
	case share < 40:
		path := fmt.Sprintf("/image/%d/%d.webp", imageBytes, random.Intn(imagesPerHost))
		return visit{"GET", path, "image/avif,image/webp,image/*,*/*;q=0.8", "no-cors", "image", 0, imageBytes, referrer}
	case share < 90:
		path := fmt.Sprintf("/private/%d/%d?from=%x", pageBytes, random.Intn(1_000_000), random.Uint32())
		return visit{"GET", path, "text/html,application/xhtml+xml,*/*;q=0.8", "navigate", "document", 0, pageBytes, referrer}
	default:
		path := fmt.Sprintf("/private/%d/events", receiptBytes)
		size := minUploadBytes + random.Intn(maxUploadBytes-minUploadBytes)
		return visit{"POST", path, "*/*", "cors", "empty", size, receiptBytes, referrer}
	}
}

// Fails unless the whole response arrives, over the protocol that this client is meant to use.
func (b *browser) send(v visit) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, v.method, b.site+v.path, bytes.NewReader(upload[:v.uploadBytes]))
	if err != nil {
		return err
	}
	request.Header = b.headers.Clone()
	request.Header.Set("Accept", v.accept)
	request.Header.Set("Sec-Fetch-Mode", v.mode)
	request.Header.Set("Sec-Fetch-Dest", v.destination)
	request.Header.Set("Referer", fmt.Sprintf("%s/articles/%d", b.site, v.referrer))
	if v.uploadBytes > 0 {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	response, err := b.transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	length, err := io.Copy(io.Discard, response.Body)
	if err == nil && (response.StatusCode != 200 || int(length) != v.responseBytes || response.ProtoMajor != b.major) {
		return fmt.Errorf("%s %s with %d bytes", response.Proto, response.Status, length)
	}
	return err
}

// Opens a timerfd that expires at every interval. Go's own timers are up to a millisecond late, which would count as latency.
func openTimer(interval time.Duration) *os.File {
	const monotonic = 1
	fd, _, errno := syscall.Syscall(syscall.SYS_TIMERFD_CREATE, monotonic, syscall.O_NONBLOCK, 0)
	if errno == 0 {
		period := syscall.NsecToTimespec(int64(interval))
		setting := [2]syscall.Timespec{period, period}
		_, _, errno = syscall.Syscall6(syscall.SYS_TIMERFD_SETTIME, fd, 0, uintptr(unsafe.Pointer(&setting)), 0, 0, 0)
	}
	if errno != 0 {
		log.Fatalf("timerfd: %v", errno)
	}
	return os.NewFile(fd, "timer")
}

// Waits for the timer, and returns how often it has expired since the last call.
func expirations(timer *os.File) int {
	var count uint64
	if err := binary.Read(timer, binary.LittleEndian, &count); err != nil {
		log.Fatalf("timerfd: %v", err)
	}
	return int(count)
}

type load struct {
	browsers   []*browser
	random     *rand.Rand
	port       atomic.Int64
	rate, sent int
}

func (l *load) nextBrowser() *browser {
	l.sent++
	arrived := min(1+l.sent*len(l.browsers)/(arrivalSeconds*l.rate), len(l.browsers))
	return l.browsers[l.random.Intn(arrived)]
}

// Returns a LoadResult. A latency counts from the time that the request was due, also if the request fails.
func (l *load) run(seconds float64) map[string]float64 {
	total := int(seconds * float64(l.rate))
	micros, failures := make([]float64, total), make([]error, total)
	interval := time.Second / time.Duration(l.rate)
	var pending sync.WaitGroup
	pending.Add(total)
	began, timer := time.Now(), openTimer(interval)
	defer timer.Close()
	for index, due := 0, 0; index < total; index++ {
		if index == due {
			due += expirations(timer)
		}
		go func(index int, b *browser, v visit) {
			defer pending.Done()
			failures[index] = b.send(v)
			micros[index] = float64((time.Since(began) - time.Duration(index+1)*interval).Microseconds())
		}(index, l.nextBrowser(), nextVisit(l.random))
	}
	pending.Wait()
	elapsed, failed := time.Since(began).Seconds(), logFailures(failures)
	sort.Float64s(micros)
	count := float64(total - failed)
	return map[string]float64{
		"count": count, "failed": float64(failed), "perSecond": count / elapsed,
		"p50": micros[total/2], "p99": micros[total*99/100],
	}
}

// Logs the first few failures, and returns the number of all.
func logFailures(failures []error) (count int) {
	for _, err := range failures {
		if err == nil {
			continue
		}
		if count++; count <= 10 {
			log.Print(err)
		}
	}
	return count
}

func (l *load) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	seconds, err := strconv.ParseFloat(strings.TrimPrefix(request.URL.Path, "/"), 64)
	if err != nil || seconds*float64(l.rate) < 1 {
		http.Error(response, "not a duration that has room for a request: "+request.URL.Path, http.StatusBadRequest)
		return
	}
	port, err := strconv.ParseUint(request.FormValue("port"), 10, 16)
	if err != nil {
		http.Error(response, "port: "+err.Error(), http.StatusBadRequest)
		return
	}
	l.port.Store(int64(port))
	result := l.run(seconds)
	runtime.GC()
	json.NewEncoder(response).Encode(result)
}

func main() {
	var numbers [4]int
	for index := range numbers {
		if len(os.Args) == 1+len(numbers) {
			numbers[index], _ = strconv.Atoi(os.Args[1+index])
		}
		if numbers[index] <= 0 {
			log.Fatal("usage: browser-load CONTROL_PORT HOSTS CLIENTS RATE")
		}
	}
	control, hosts, clients, rate := numbers[0], numbers[1], numbers[2], numbers[3]
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(memoryLimit)
	// The seed is fixed, so every contender gets the same requests.
	l := &load{random: rand.New(rand.NewSource(1)), rate: rate}
	for index := range clients {
		l.browsers = append(l.browsers, newBrowser(index, hosts, &l.port, l.random))
	}
	log.Fatal(http.ListenAndServe(fmt.Sprintf("127.0.0.1:%d", control), l))
}
