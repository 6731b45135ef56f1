package input

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/twmb/avro/ocf"

	"reprise.dev/reprise/schema/bilingual"
)

const (
	// Limits of expansion, relative to the compressed size, with an allowance for small files. Archives of events
	// usually expand 5 to 30 times.
	maxExpansion  = 250
	freeExpansion = 64 << 20
	maxZstdMemory = 256 << 20
	maxWrappings  = 3 // files that are compressed twice occur
)

// ErrExpansion: a compressed file expands too much. If it is genuine, decompress it first.
var ErrExpansion = bilingual.Errorf(
	"the compressed file expands to more than 250 times its size; if it is genuine, decompress it first",
	"o arquivo comprimido se expande a mais de 250 vezes o seu tamanho; se é legítimo, descomprima-o antes",
)

var (
	gzipMagic  = []byte{0x1f, 0x8b}
	zstdMagic  = []byte{0x28, 0xb5, 0x2f, 0xfd}
	bzip2Magic = []byte("BZh")
	avroMagic  = []byte("Obj\x01")
	zipMagic   = []byte("PK\x03\x04")
)

// expand decompresses, repeatedly if needed, converts Avro to lines, and the text to UTF-8.
func (s *Source) expand(r *bufio.Reader, file *os.File) (*bufio.Reader, error) {
	s.plain = true
	for range maxWrappings {
		expanded, err := s.unwrap(r, file)
		if err != nil {
			return nil, err
		}
		if expanded == nil {
			break
		}
		file = nil
		s.plain = false
		r = bufio.NewReaderSize(&bounded{r: expanded, stored: s.Stored}, readSize)
	}
	return s.asText(r)
}

// unwrap returns nil for uncompressed data.
func (s *Source) unwrap(r *bufio.Reader, file *os.File) (io.Reader, error) {
	magic, err := r.Peek(len(zstdMagic))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	switch {
	case bytes.HasPrefix(magic, gzipMagic):
		return gzip.NewReader(r)
	case bytes.HasPrefix(magic, zstdMagic):
		expanded, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(maxZstdMemory),
			zstd.WithDecoderMaxWindow(maxZstdMemory/2))
		if err != nil {
			return nil, err
		}
		s.closers = append(s.closers, func() error { expanded.Close(); return nil })
		return expanded, nil
	case bytes.HasPrefix(magic, bzip2Magic):
		return bzip2.NewReader(r), nil
	case bytes.Equal(magic, avroMagic):
		records, err := ocf.NewReader(r)
		if err != nil {
			return nil, bilingual.Errorf(
				"it begins as an Avro file, but its header is damaged; copy or export it again (%w)",
				"começa como um arquivo Avro, mas o cabeçalho está danificado; copie-o ou exporte-o de novo (%w)",
				err,
			)
		}
		s.closers = append(s.closers, records.Close)
		s.encoding.named = nil // The texts of Avro are always UTF-8.
		return &avroLines{records: records}, nil
	case bytes.Equal(magic, zipMagic) && file != nil:
		return s.entries(file)
	}
	return nil, nil
}

// entries reads the files of a zip archive in order.
func (s *Source) entries(file *os.File) (io.Reader, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	archive, err := zip.NewReader(file, info.Size())
	if err != nil {
		return nil, bilingual.Errorf(
			"it begins as a zip file and does not end as one: it was cut off or damaged; copy or export it again (%w)",
			"começa como um arquivo zip e não termina como um: foi cortado ou danificado; copie-o ou exporte-o de novo (%w)",
			err,
		)
	}
	var list []io.Reader
	kinds := map[string]bool{}
	for _, entry := range archive.File {
		switch {
		case entry.UncompressedSize64 == 0, strings.HasSuffix(entry.Name, "/"), strings.HasPrefix(entry.Name, "__MACOSX/"),
			strings.HasPrefix(path.Base(entry.Name), "."): // hidden files of desktops
			continue
		case strings.HasPrefix(entry.Name, "xl/"):
			return nil, &ForeignError{
				bilingual.Text{"an Excel workbook", "uma pasta de trabalho do Excel"}, saveSheet,
			}
		}
		kinds[kindOf(entry.Name)] = true
		list = append(list, &zipEntry{entry: entry, stored: s.Stored})
	}
	if len(kinds) > 1 {
		names := slices.Sorted(maps.Keys(kinds))
		kind := names[0]
		if kinds[".json"] {
			kind = ".json*"
		}
		return nil, &ForeignError{
			bilingual.Text{
				"a zip file with several kinds of files (" + strings.Join(names, ", ") + ")",
				"um arquivo zip com vários tipos de arquivos (" + strings.Join(names, ", ") + ")",
			},
			run("unzip -p FILE '*" + kind + "' | reprise import -"),
		}
	}
	return io.MultiReader(list...), nil
}

// kindOf returns the extension of a file, without that of its compression. All of JSON is one kind.
func kindOf(name string) string {
	for _, compressed := range []string{".gz", ".zst", ".bz2"} {
		name = strings.TrimSuffix(name, compressed)
	}
	switch kind := strings.ToLower(path.Ext(name)); kind {
	case ".json", ".jsonl", ".ndjson", "":
		return ".json"
	default:
		return kind
	}
}

// zipEntry opens an entry of a zip archive on its first read.
type zipEntry struct {
	entry  *zip.File
	stored *counter
	r      io.ReadCloser
	last   byte
}

func (e *zipEntry) Read(p []byte) (n int, err error) {
	if err := e.stored.ctx.Err(); err != nil {
		return 0, err
	}
	if e.r == nil {
		if e.r, err = e.entry.Open(); err != nil {
			return 0, fmt.Errorf("%s: %w", e.entry.Name, err)
		}
		e.stored.N.Add(int64(e.entry.CompressedSize64))
	}
	n, err = e.r.Read(p)
	if n > 0 {
		e.last = p[n-1]
		return n, nil
	}
	if errors.Is(err, io.EOF) && e.last != '\n' && e.last != 0 && len(p) > 0 { // two files must not share a line
		p[0], e.last = '\n', '\n'
		return 1, nil
	}
	if err != nil {
		_ = e.r.Close()
	}
	return n, err
}

// bounded stops reading data that expands too much.
type bounded struct {
	r      io.Reader
	stored *counter
	n      int64
}

func (b *bounded) Read(p []byte) (int, error) {
	n, err := b.r.Read(p)
	b.n += int64(n)
	if b.n > freeExpansion+maxExpansion*b.stored.N.Load() {
		return 0, ErrExpansion
	}
	if errors.Is(err, gzip.ErrHeader) {
		err = bilingual.Errorf(
			"what follows the compressed data is not gzip; if the data before it is the whole file, import the output of zcat",
			"o que vem depois dos dados comprimidos não é gzip; se os dados anteriores são o arquivo inteiro, importe a saída do zcat",
		)
	}
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = bilingual.Errorf(
			"the compressed file was cut off, and events are missing; copy or export it again: %w",
			"o arquivo comprimido foi cortado, e faltam eventos; copie-o ou exporte-o de novo: %w",
			err,
		)
	}
	return n, err
}
