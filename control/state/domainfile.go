package state

import (
	"google.golang.org/protobuf/proto"

	"suodi/control/protocol/feed/feedpb"
	"suodi/control/protocol/link"
	"suodi/control/state/statepb"
	"suodi/raftstore"
)

// MaxDomainFiles is how many files a domain may have.
const MaxDomainFiles = 32

// DomainFile is a file that a domain serves.
type DomainFile struct {
	*feedpb.DomainFile
	Revision link.Revision
}

func fileKey(domain, path string) []byte {
	return key(prefixDomainFile, []byte(domain), []byte{0}, []byte(path))
}

func (a *applier) putDomainFile(op *statepb.PutDomainFile) (*statepb.Outcome, error) {
	if _, found, err := a.batch.Get(key(prefixDomain, []byte(op.GetDomain()))); err != nil || !found {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "domain "+op.GetDomain()), err
	}
	k := fileKey(op.GetDomain(), op.GetFile().GetPath())
	_, found, err := a.batch.Get(k)
	if err != nil {
		return nil, err
	}
	if !found {
		files, err := DomainFiles(a.batch, op.GetDomain())
		if err != nil {
			return nil, err
		}
		if len(files) >= MaxDomainFiles {
			return refuse(statepb.Refusal_REFUSAL_TOO_MANY_FILES, op.GetDomain()), nil
		}
	}
	if err := a.set(k, op.GetFile()); err != nil {
		return nil, err
	}
	return a.done(), a.publishDomain(op.GetDomain())
}

func (a *applier) deleteDomainFile(op *statepb.DeleteDomainFile) (*statepb.Outcome, error) {
	k := fileKey(op.GetDomain(), op.GetPath())
	if _, found, err := a.batch.Get(k); err != nil || !found {
		return refuse(statepb.Refusal_REFUSAL_NOT_FOUND, "file "+op.GetPath()+" of "+op.GetDomain()), err
	}
	a.batch.Delete(k)
	return a.done(), a.publishDomain(op.GetDomain())
}

// DomainFiles returns the files of a domain by path.
func DomainFiles(r raftstore.Reader, domain string) ([]DomainFile, error) {
	var files []DomainFile
	err := each(r, fileKey(domain, ""), func(k, value []byte) error {
		f := &feedpb.DomainFile{}
		revision, err := decode(k, value, f)
		files = append(files, DomainFile{DomainFile: f, Revision: revision})
		return err
	})
	return files, err
}

// feedDomain returns a domain as edges hold it.
func feedDomain(r raftstore.Reader, d *statepb.Domain) ([]byte, error) {
	files, err := DomainFiles(r, d.GetName())
	if err != nil {
		return nil, err
	}
	below, err := countSubpathLinks(r, d.GetName())
	if err != nil {
		return nil, err
	}
	published := &feedpb.Domain{
		Name: d.GetName(), Default: d.GetDefault(), NotFoundUrl: d.GetNotFoundUrl(), BaseUrl: d.GetBaseUrl(),
		TimeZone: d.GetTimeZone(), Filters: d.GetFilters(),
		RootUrl: d.GetRootUrl(), FoldCase: d.GetFoldCase(), Prefixes: below > 0, PageName: d.GetPageName(), LogoColor: d.GetLogoColor(),
		FooterText: d.GetFooterText(), FooterUrl: d.GetFooterUrl(), RobotsTxt: d.GetRobotsTxt(), GuestUrl: d.GetGuestUrl(),
		Origin: d.GetOrigin(), Headers: d.GetHeaders(), HttpsOnly: d.GetHttpsOnly(), RedirectTo: d.GetRedirectTo(),
	}
	published.AddressForms, err = domainForms(r, d.GetName())
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		published.Files = append(published.Files, f.DomainFile)
	}
	return proto.MarshalOptions{Deterministic: true}.Marshal(published)
}
