// <script src="https://SHORT.DOMAIN/.conversion.js" data-parameter="sclid"></script>
// keeps the id of the click in this shop's own storage, and suodi({order, value, currency}) reports a sale.
(function () {
	var script = document.currentScript, at = new URL(script.src).origin + '/.conversion';
	var name = script.dataset.parameter || 'sclid', kept = 'suodi-click';
	var store = { get: function () { try { return localStorage.getItem(kept); } catch (e) { return null; } }, set: function (id) { try { localStorage.setItem(kept, id); } catch (e) { /* private */ } } };
	var click = new URLSearchParams(location.search).get(name);
	if (click) store.set(click);
	window.suodi = function (sale) {
		var id = click || store.get();
		if (!id) return false;
		var query = new URLSearchParams({ click: id });
		['order', 'name', 'value', 'currency'].forEach(function (field) { if (sale && sale[field] != null) query.set(field, sale[field]); });
		fetch(at + '?' + query, { mode: 'no-cors', keepalive: true, credentials: 'omit' }).catch(function () {});
		return true;
	};
	(window.suodiSales || []).forEach(window.suodi);
})();
