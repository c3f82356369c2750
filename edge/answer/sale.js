// Keeps the id of the click in this shop's cookie and storage; suodi({order, value, currency}) reports a sale.
(function () {
	var script = document.currentScript, from = new URL(script.src), options = script.dataset;
	var kept = 'suodi-click', cookie = kept + '.' + from.hostname + '=';
	function attempt(step) {
		try { return step(); } catch (e) { return null; } // Browsers may refuse storage.
	}
	function readCookie() {
		var found = ('; ' + document.cookie).split('; ' + cookie)[1];
		return found && decodeURIComponent(found.split(';')[0]);
	}
	// Browsers refuse domains such as co.uk, so the first that works is the shop's.
	function writeCookie(id) {
		var labels = location.hostname.split('.');
		for (var i = labels.length - 1; i >= 0 && readCookie() !== id; i--) {
			document.cookie = cookie + encodeURIComponent(id) + '; Path=/; Max-Age=31536000; SameSite=Lax; Domain=' +
				(options.cookieDomain || labels.slice(i).join('.'));
		}
	}
	var useCookie = options.cookieDomain !== 'none';
	function stored() {
		return useCookie && attempt(readCookie) || attempt(function () { return localStorage.getItem(kept); });
	}
	var click = new URLSearchParams(location.search).get(options.parameter || 'sclid'), known = click || stored();
	if (known) attempt(function () { localStorage.setItem(kept, known); });
	if (known && useCookie) attempt(function () { writeCookie(known); });
	window.suodi = function (sale) {
		var id = click || stored();
		if (!id) return false;
		var query = new URLSearchParams({ click: id });
		['order', 'name', 'value', 'currency'].forEach(function (field) {
			if (sale && sale[field] != null) query.set(field, sale[field]);
		});
		fetch(from.origin + '/.conversion?' + query, { mode: 'no-cors', keepalive: true, credentials: 'omit' })
			.catch(function () {});
		return true;
	};
	(window.suodiSales || []).forEach(window.suodi);
})();
