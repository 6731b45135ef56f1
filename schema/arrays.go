package schema

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"
)

// registerArrays speeds up the arrays in which chunks travel. pgx allocates for each element.
func registerArrays(types *pgtype.Map) {
	registerFlat(types, pgtype.TextArrayOID, func(buf []byte, text string) []byte {
		return append(binary.BigEndian.AppendUint32(buf, uint32(len(text))), text...)
	})
	registerFlat(types, pgtype.ByteaArrayOID, func(buf, data []byte) []byte {
		if data == nil {
			const lengthOfNull = math.MaxUint32 // The server goes by this length, whatever the header says of nulls.
			return binary.BigEndian.AppendUint32(buf, lengthOfNull)
		}
		return append(binary.BigEndian.AppendUint32(buf, uint32(len(data))), data...)
	})
	registerFlat(types, pgtype.Int8ArrayOID, func(buf []byte, n int64) []byte {
		return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(buf, 8), uint64(n))
	})
}

func registerFlat[T any](types *pgtype.Map, oid uint32, appendElement func([]byte, T) []byte) {
	array, _ := types.TypeForOID(oid)
	if general, ok := array.Codec.(*pgtype.ArrayCodec); ok {
		types.RegisterType(&pgtype.Type{Name: array.Name, OID: oid, Codec: &flatArray[T]{general, appendElement}})
	}
}

// flatArray writes a []T in the binary format, and leaves everything else to pgx.
type flatArray[T any] struct {
	*pgtype.ArrayCodec
	appendElement func([]byte, T) []byte
}

// PlanEncode implements [pgtype.Codec].
func (a *flatArray[T]) PlanEncode(m *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	if format == pgtype.BinaryFormatCode {
		switch value.(type) {
		case []T:
			return a
		case string:
			return literalArray{m, oid}
		}
	}
	return a.ArrayCodec.PlanEncode(m, oid, format, value)
}

// Encode implements [pgtype.EncodePlan].
func (a *flatArray[T]) Encode(value any, buf []byte) ([]byte, error) {
	elements := value.([]T)
	if elements == nil {
		return nil, nil
	}
	buf = slices.Grow(buf, encodedSize(value))
	const dimensions, hasNulls, lowerBound = 1, 0, 1
	for _, n := range [...]uint32{dimensions, hasNulls, a.ElementType.OID, uint32(len(elements)), lowerBound} {
		buf = binary.BigEndian.AppendUint32(buf, n)
	}
	for _, element := range elements {
		buf = a.appendElement(buf, element)
	}
	return buf, nil
}

// encodedSize returns the bytes of an array in the binary format, so that its buffer is allocated once.
func encodedSize(array any) int {
	const header, lengthPrefix, integer = 20, 4, 8
	size := header
	switch elements := array.(type) {
	case []int64:
		size += (lengthPrefix + integer) * len(elements)
	case [][]byte:
		for _, data := range elements {
			size += lengthPrefix + len(data)
		}
	case []string:
		for _, text := range elements {
			size += lengthPrefix + len(text)
		}
	}
	return size
}

// literalArray writes an array that is given as text. COPY keeps its dimensions only for the codec of pgx itself.
type literalArray struct {
	types *pgtype.Map
	oid   uint32
}

// Encode implements [pgtype.EncodePlan].
func (l literalArray) Encode(value any, buf []byte) ([]byte, error) {
	var array pgtype.Array[any]
	if err := l.types.Scan(l.oid, pgtype.TextFormatCode, []byte(value.(string)), &array); err != nil {
		return nil, err
	}
	return l.types.Encode(l.oid, pgtype.BinaryFormatCode, array, buf)
}
