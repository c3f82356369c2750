package clicks

import "strings"

// RowTexts decodes a day's rows, and numbers their texts from 1 on in each table; 0: none. The zero value is ready for
// use.
type RowTexts struct {
	readers map[Spool]*RowReader
	names   [RowTables][]string
	numbers [RowTables]map[string]uint32
	sizes   [RowTables]int
}

const (
	// Rest stands for all values of a day beyond those that are told apart: visitors can invent any number.
	Rest = "…"
	// maxDayTexts is about how much memory the texts of a table may take, in bytes: 200,000 of the usual length.
	maxDayTexts = 16 << 20
)

// Number returns the number of a text. Links and clients cannot be invented, and always have their own.
func (t *RowTexts) Number(table int, text string) uint32 {
	if t.numbers[table] == nil {
		t.numbers[table], t.names[table] = map[string]uint32{"": 0}, []string{""}
	}
	number, found := t.numbers[table][text]
	if !found && table >= PlaceTable && t.sizes[table] > maxDayTexts {
		text = Rest
		number, found = t.numbers[table][text]
	}
	if !found {
		number, text = uint32(len(t.names[table])), strings.Clone(text)
		t.names[table], t.numbers[table][text] = append(t.names[table], text), number
		t.sizes[table] += 48 + len(text)
	}
	return number
}

// Read decodes a block of a spool, whose blocks it must get in order. The rows have the numbers of RowTexts.
func (t *RowTexts) Read(spool Spool, block []byte, yield func(*Row)) error {
	if t.readers == nil {
		t.readers = map[Spool]*RowReader{}
	}
	if t.readers[spool] == nil {
		t.readers[spool] = &RowReader{}
	}
	return t.readers[spool].Read(block, t.Number, yield)
}

// Names returns the texts of a table by their numbers.
func (t *RowTexts) Names(table int) []string {
	t.Number(table, "")
	return t.names[table]
}
