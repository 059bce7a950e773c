package main

import (
	"encoding/hex"
	"fmt"
	"math/rand"
	"net/http"
)

var (
	platforms = [][2]string{
		{"Windows", "Windows NT 10.0; Win64; x64"},
		{"macOS", "Macintosh; Intel Mac OS X 10_15_7"},
		{"Android", "Linux; Android 10; K"},
		{"Linux", "X11; Linux x86_64"},
	}
	languages = []string{"en-US,en;q=0.9", "de-DE,de;q=0.9,en;q=0.8", "fr-FR,fr;q=0.9", "ja,en-US;q=0.9,en;q=0.8", "pt-BR,pt;q=0.9"}
	browsers  = newBrowsers(509)
)

// The headers of different visitors, which take turns on every connection. The seed is fixed, so all contenders get the same.
func newBrowsers(count int) []http.Header {
	random := rand.New(rand.NewSource(1))
	all := make([]http.Header, count)
	for index := range all {
		platform := platforms[random.Intn(len(platforms))]
		version := 110 + random.Intn(30)
		session := make([]byte, 16+random.Intn(100))
		random.Read(session)
		all[index] = http.Header{
			"User-Agent":      {fmt.Sprintf("Mozilla/5.0 (%s) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/%d.0.%d.0 Safari/537.36", platform[1], version, random.Intn(7000))},
			"Accept":          {"text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,image/webp,*/*;q=0.8"},
			"Accept-Encoding": {"gzip, deflate, br, zstd"},
			"Accept-Language": {languages[random.Intn(len(languages))]},
			"Cookie":          {fmt.Sprintf("theme=dark; session=%s", hex.EncodeToString(session))},
			"Referer":         {fmt.Sprintf("https://www.bench.test/articles/%d", random.Intn(100000))},
			"Sec-Fetch-Dest":  {"document"},
			"Sec-Fetch-Mode":  {"navigate"},
			"Sec-Fetch-Site":  {"same-site"},
		}
		// Only some browsers send client hints, so the set of names varies too.
		if index%3 != 0 {
			all[index]["Sec-Ch-Ua"] = []string{fmt.Sprintf(`"Chromium";v="%d", "Not.A/Brand";v="99"`, version)}
			all[index]["Sec-Ch-Ua-Platform"] = []string{`"` + platform[0] + `"`}
		}
	}
	return all
}
