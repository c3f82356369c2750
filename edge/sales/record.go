package sales

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"

	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
)

// checksumTag begins a record, and is followed by the checksum. To protobuf it is a fixed32 with the highest field
// number, so programs that know no checksums skip it. Changing this breaks compatibility.
const (
	checksumTag = "\xfd\xff\xff\xff\x0f"
	recordHead  = len(checksumTag) + 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// appendRecord appends the record of an encoded sale.
func appendRecord(file, sale []byte) []byte {
	file = binary.AppendUvarint(file, uint64(recordHead+len(sale)))
	file = append(file, checksumTag...)
	file = binary.LittleEndian.AppendUint32(file, crc32.Checksum(sale, castagnoli))
	return append(file, sale...)
}

// recordsOf returns the records of encoded sales.
func recordsOf(sales [][]byte) (records []byte) {
	for _, sale := range sales {
		records = appendRecord(records, sale)
	}
	return records
}

// readRecords returns the encoded sales in a file, and how many of its bytes are damaged.
func readRecords(file []byte) (sales [][]byte, damaged int) {
	isInStep := true // after damage, only a checksum can tell where a record begins
	for len(file) > 0 {
		record, size := nextRecord(file)
		sale, isWhole := checkedSale(record)
		if !isWhole && isInStep {
			sale, isWhole = uncheckedSale(record)
		}
		isInStep = isWhole
		if !isWhole {
			file = file[1:]
			damaged++
			continue
		}
		sales = append(sales, sale)
		file = file[size:]
	}
	return sales, damaged
}

// nextRecord returns what a length announces, and the size of both; nothing if the file is shorter.
func nextRecord(file []byte) (record []byte, size int) {
	length, lengthSize := binary.Uvarint(file)
	if lengthSize <= 0 || length > uint64(len(file)-lengthSize) {
		return nil, 0
	}
	size = lengthSize + int(length)
	return file[lengthSize:size], size
}

func checkedSale(record []byte) (sale []byte, isWhole bool) {
	if len(record) < recordHead || !bytes.HasPrefix(record, []byte(checksumTag)) {
		return nil, false
	}
	sale = record[recordHead:]
	return sale, binary.LittleEndian.Uint32(record[len(checksumTag):]) == crc32.Checksum(sale, castagnoli)
}

// uncheckedSale reads the record of a program that writes no checksums. One that has copied a record has moved the
// checksum to its end.
func uncheckedSale(record []byte) (sale []byte, isWhole bool) {
	decoded := &feedpb.Sale{}
	if bytes.HasPrefix(record, []byte(checksumTag)) || proto.Unmarshal(record, decoded) != nil {
		return nil, false
	}
	unknown := decoded.ProtoReflect().GetUnknown()
	if len(unknown) == recordHead && bytes.HasPrefix(unknown, []byte(checksumTag)) && bytes.HasSuffix(record, unknown) {
		return record[:len(record)-recordHead], true
	}
	return record, len(unknown) == 0 && len(decoded.GetId()) > 0
}
