package answer

// errorPagePolicy gives an admin's page an origin of its own. Whatever host shows it, its scripts reach neither the
// console nor the site's cookies.
const errorPagePolicy = "sandbox allow-scripts allow-forms allow-popups allow-popups-to-escape-sandbox"

// showErrorPage makes a site's own page the body of a response, if it has one.
func (d *domain) showErrorPage(response *Response) (hasOne bool) {
	if d.site == nil || d.site.Origin.GetErrorPage() == "" {
		return false
	}
	response.add(fieldCacheControl, cacheNever)
	response.add("Content-Security-Policy", errorPagePolicy)
	response.add("X-Content-Type-Options", "nosniff")
	response.setBody("text/html; charset=utf-8", []byte(d.site.Origin.GetErrorPage()))
	return true
}
