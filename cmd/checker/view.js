// This file turns an answer into elements. The build defines `messages`, the page's text by language and ID.

const byID = (id) => document.getElementById(id);
const unitSymbols = { KMT: "km", SMI: "mi" };

// The language comes from ?lang=, or else from the browser's preferences.
let lang = [new URLSearchParams(location.search).get("lang") || "", ...navigator.languages, "en"]
	.map((tag) => tag.split("-")[0].toLowerCase())
	.find((code) => Object.keys(messages).includes(code));

const t = (id, args = {}) => messages[lang][id].replace(/\{(\w+)\}/g, (_, name) => args[name]);

// translate sets the fixed text of the page in the current language.
const translate = () => {
	document.documentElement.lang = lang;
	document.title = t("title");
	byID("language").setAttribute("aria-label", t("language"));
	byID("report").title = t("report");
	for (const e of document.querySelectorAll("[data-text]")) e.textContent = t(e.dataset.text);
};

// element appends strings as text, never as markup, because a file's content is untrusted. Empty children are skipped.
const element = (name, className, ...children) => {
	const e = document.createElement(name);
	if (className) e.className = className;
	e.append(...children.flat().filter(Boolean));
	return e;
};

const withAttributes = (e, attributes) => {
	for (const [name, value] of Object.entries(attributes)) e.setAttribute(name, value);
	return e;
};

const paragraph = (...children) => element("p", "", ...children);
const collapsed = (summary, ...children) => element("details", "", element("summary", "", summary), ...children);
const sign = (kind) => withAttributes(element("span", "sign " + kind), { "aria-hidden": true });

const button = (text, action, className = "") => {
	const b = withAttributes(element("button", className, text), { type: "button" });
	b.addEventListener("click", () => action(b));
	return b;
};

// unbroken keeps each number on the same line as its unit symbol.
const unbroken = (text) =>
	text.split(/(\d\S* (?:km|mi)\b)/).map((part, i) => (i % 2 ? element("span", "km", part) : part));

// withOdometer finds the first of the given figures that occurs in a sentence, and draws that figure as an odometer.
const withOdometer = (text, figures) => {
	for (const figure of figures) {
		const at = text.indexOf(" " + figure.text) + 1;
		if (!at) continue;
		const digits = [...String(figure.value)].map((digit) => element("i", "", digit));
		const odometer = withAttributes(element("span", figure.false ? "odo false" : "odo", digits), {
			role: "img",
			"aria-label": figure.value.toLocaleString(lang),
		});
		return [
			...unbroken(text.slice(0, at)),
			element("span", "km", odometer, " " + unitSymbols[figure.unit]),
			...unbroken(text.slice(at + figure.text.length)),
		];
	}
	return unbroken(text);
};

const chart = (plot) => {
	const svg = (name, attributes, ...children) => {
		const e = withAttributes(document.createElementNS("http://www.w3.org/2000/svg", name), attributes);
		e.append(...children);
		return e;
	};
	const marks = plot.marks.map((m) => {
		if (m.path) return svg("path", { class: m.kind, d: m.path });
		if (m.text) return svg("text", { class: m.kind, x: m.x, y: m.y, "text-anchor": m.end ? "end" : "start" }, m.text);
		return svg("circle", { class: m.kind, cx: m.x, cy: m.y, r: { odd: 6, uncounted: 5 }[m.kind] ?? 3.5 });
	});
	const viewBox = `0 0 ${plot.width} ${plot.height}`;
	return element("figure", "",
		svg("svg", { viewBox, role: "img", "aria-label": plot.label }, ...marks),
		plot.caption && element("figcaption", "soft", plot.caption));
};

const eventList = (events) =>
	element("ol", "log", events.map((e) =>
		element("li", "",
			element("time", "", e.day),
			element("div", "",
				e.mileage && [element("b", "", e.mileage), " "],
				e.what,
				element("small", "", e.who),
				e.details.length && element("ul", "work", e.details.map((text) => element("li", "", unbroken(text)))),
				e.marks.map((m) => element("span", "mark mark-" + m.sign, m.text))))));

const factList = (className, facts) =>
	element("ul", className, facts.map((fact) => element("li", "", sign(fact.sign), element("span", "", fact.text))));

// alertBox lists damage, theft, write-offs and recalls. It precedes the verdict, which concerns only the mileage.
const alertBox = (alerts) => withAttributes(factList("alerts", alerts), { id: "alerts", "aria-label": t("alerts") });

const verdictBox = (a) => {
	const heading = element("h1", "",
		element("strong", "", sign(""), a.lead),
		a.rest && [" ", ...withOdometer(a.rest, a.odometers)]);
	return element("section", "answer " + (a.state || "cant_say"),
		a.question && element("p", "ask", a.question),
		withAttributes(heading, { tabindex: -1, ...(a.alerts.length && { "aria-describedby": "alerts" }) }),
		a.evidence && element("p", "evidence", a.evidence),
		a.more.map((text) => paragraph(withOdometer(text, a.odometers))));
};

// dashboardForm asks for the dashboard reading. The callback returns an error message if the value is invalid.
const dashboardForm = (value, unit, compare) => {
	const input = withAttributes(element("input", ""), {
		id: "dashboard", value, inputmode: "numeric", autocomplete: "off", maxlength: 16,
		"aria-describedby": "dashboard-error",
	});
	const options = Object.entries(unitSymbols).map(([code, symbol]) => new Option(symbol, code, code === unit, code === unit));
	const select = withAttributes(element("select", "", options), { "aria-label": t("unit") });
	const error = withAttributes(paragraph(), { id: "dashboard-error", role: "alert" });
	const label = withAttributes(element("label", "", t("dashboard")), { for: "dashboard" });
	const form = element("form", "compare", label, input, select, element("button", "main", t("compare")), error);
	form.addEventListener("submit", (e) => {
		e.preventDefault();
		error.textContent = compare(input.value, select.value);
	});
	return form;
};

// proofDetails explains what was verified. Timestamps need the larger program, so they are checked on opening.
const proofDetails = (a, technical, checkTimestamps) => {
	const outside = withAttributes(element("div", ""), { id: "outside", "aria-live": "polite" });
	const show = (sentences) => outside.replaceChildren(...sentences.map((text) => paragraph(text)));
	const details = collapsed(a.proof, paragraph(t("proves")), paragraph(t("limits")), outside, technical);
	show(a.outside);
	details.addEventListener("toggle", () => {
		if (!details.open || !a.timestamped) return;
		show([...a.outside, t("timestamps_busy")]);
		checkTimestamps().then(show, () => show([...a.outside, t("timestamps_failed")]));
	});
	return details;
};

// answerView returns the elements of the result screen.
const answerView = (a, request, actions) => {
	const advice = element("ul", "", a.advice.map((text) => element("li", "", unbroken(text))));
	const top = element("div", "two",
		element("div", "",
			element("p", "car", a.car || t("file", { name: request.name })),
			a.alerts.length && alertBox(a.alerts),
			verdictBox(a)),
		element("section", "",
			a.askVIN && element("p", "actions", button(t("enter_vin"), actions.askVIN, "main")),
			a.proof && dashboardForm(request.dashboard, request.unit || a.unit, actions.compare),
			a.plot && chart(a.plot),
			a.advice.length && element("div", "todo", element("h2", "", t("advice")), advice)));
	const technical = collapsed(t("technical"),
		a.technical.map((text) => withAttributes(paragraph(text), { lang: "en" })),
		paragraph(t("fingerprint"), " ", element("code", "", a.fingerprint)),
		paragraph(button(t("show_report"), actions.showReport)));
	if (!a.proof) return [top, technical, element("p", "actions", button(t("another_file"), actions.restart, "main"))];

	const facts = element("section", "",
		a.beside.length && element("h2", "", t("facts")),
		a.beside.length && factList("facts", a.beside),
		element("small", "", t("facts_source")),
		proofDetails(a, technical, actions.checkTimestamps));
	const events = element("section", "",
		element("h2", "", t("history")),
		eventList(a.history),
		a.earlierLabel && collapsed(a.earlierLabel, eventList(a.earlier)));
	const buttons = [
		button(t("save_summary"), actions.saveSummary),
		button(t("save_report"), actions.saveReport),
		button(t("another_car"), actions.restart),
	];
	return [top, element("div", "two", facts, events), element("p", "actions", buttons)];
};

// receiptView returns the elements of the result screen for a desk's receipts.
const receiptView = (a, actions) => {
	const heading = element("h1", "", element("strong", "", sign(""), a.lead), " ", a.rest);
	const other = withAttributes(element("input", ""), { id: "other-receipt", type: "file" });
	other.addEventListener("change", () => other.files[0] && actions.compare(other.files[0]));
	const facts = (receipt) => withAttributes(element("dl", "receipt",
		receipt.facts.flatMap(([name, value]) => [element("dt", "", name), element("dd", "", value)])), { lang: "en" });
	return [
		element("section", "answer " + a.state, withAttributes(heading, { tabindex: -1 })),
		element("div", "two", a.receipts.map((receipt) => element("section", "", element("h2", "", receipt.heading), facts(receipt)))),
		element("p", "", withAttributes(element("label", "", t("compare_receipt")), { for: other.id }), other),
		collapsed(t("technical"),
			a.technical.map((text) => withAttributes(paragraph(text), { lang: "en" })),
			paragraph(t("fingerprint"), " ", element("code", "", a.fingerprint))),
		element("p", "actions", button(t("another_file"), actions.restart, "main")),
	];
};
