// This file handles input, links and the two WebAssembly programs. view.js precedes it in the page.

const [form, vin, proof, policy, status, answer, report, language] =
	["form", "vin", "proof", "policy", "status", "answer", "report", "language"].map(byID);
const online = location.protocol.startsWith("http");

let generation = 0; // increases with each new input, so that a slow check cannot show an outdated answer
let policyFetched, linkFetched; // promises of the downloads that a check waits for
let redraw = () => {}; // shows the current answer or notice again, after a change of language

// notify shows a notice. The text is given as a function, so that it can be produced again in another language.
const notify = (lines) => {
	const [heading, ...rest] = lines();
	status.replaceChildren(element("div", "note", element("strong", "", heading), rest.map((line) => paragraph(line))));
	if (!form.hidden) redraw = () => notify(lines);
};

// reset removes the answer and shows the form.
const reset = () => {
	generation++;
	redraw = () => {};
	status.replaceChildren();
	answer.replaceChildren();
	form.hidden = false;
	report.hidden = byID("another").hidden = true;
	document.title = t("title");
};

// setVINOnly switches between the full form and the neutral screen that asks only for the VIN.
const setVINOnly = (on) => {
	byID("vin-first").hidden = byID("skip-vin").hidden = !on;
	byID("own-file").hidden = on;
};

const askVIN = () => {
	reset();
	setVINOnly(true);
	vin.focus();
};

const restart = () => {
	if (location.hash.length > 1) history.replaceState(null, "", location.pathname + location.search);
	form.reset();
	linkFetched = undefined;
	policyFetched = fetchPolicy();
	reset();
	setVINOnly(false);
	vin.focus();
};

const check = async ({ withoutVIN = false } = {}) => {
	reset();
	const current = generation;
	notify(() => [t("checking")]);
	const [linkFailure] = await Promise.all([linkFetched, policyFetched]);
	if (current !== generation) return;
	const [file] = proof.files, [trust] = policy.files;
	if (!file) return notify(linkFailure || (() => [t("no_file")]));
	if (!trust) return notify(() => [t("no_policy"), t("policy_help")]);
	if (file.size > proof.dataset.max) return notify(() => [t("too_large")]);
	try {
		await load("program");
		const request = {
			file: new Uint8Array(await file.arrayBuffer()), name: file.name,
			policy: await trust.slice(0, proof.dataset.max).text(),
			vin: withoutVIN ? "" : vin.value, dashboard: "", unit: "", now: Date.now(),
		};
		const receipt = isReceipt(request.file);
		if (receipt) await load("reporter");
		if (current !== generation) return;
		if (receipt) return showReceipts(request);
		const a = verdictOf(request);
		if (a.error) notify(() => [t("failed"), verdictOf(request).error]);
		else if (a.askVIN && !withoutVIN) askVIN();
		else show(a, request);
	} catch (e) {
		if (current === generation) notify(() => [t("failed"), t("reload"), String(e)]);
	}
};

const verdictOf = (request) => milepostCheck({ ...request, lang });

const show = (a, request) => {
	const compare = (dashboard, unit) => {
		const next = { ...request, dashboard, unit }, result = verdictOf(next);
		if (!result.error) show(result, next);
		return result.error;
	};
	reset();
	answer.append(...answerView(a, request, {
		askVIN, restart, compare,
		showReport: (b) => makeReport(request, b, showReport),
		saveReport: (b) => makeReport(request, b, (url) => download(url, request.name + ".html")),
		saveSummary: (b) =>
			makeReport({ ...request, summary: true }, b, (url) => download(url, request.name + ".summary.html")),
		checkTimestamps: () => load("reporter").then(() => milepostOutside({ ...request, lang })),
	}));
	reveal(() => show(verdictOf(request), request));
};

const receiptHeader = "milepost/receipt@";
const isReceipt = (bytes) => new TextDecoder().decode(bytes.subarray(0, receiptHeader.length)) === receiptHeader;

const showReceipts = (request) => {
	const a = milepostReceipts({ ...request, lang });
	if (a.error) return notify(() => [t("failed"), a.error]);
	const compare = async (file) => {
		if (file.size > proof.dataset.max) return notify(() => [t("too_large")]);
		showReceipts({ ...request, other: new Uint8Array(await file.arrayBuffer()) });
	};
	reset();
	answer.append(...receiptView(a, { compare, restart }));
	reveal(() => showReceipts(request));
};

// reveal replaces the form with the answer. The callback draws the answer again after a change of language.
const reveal = (draw) => {
	redraw = draw;
	form.hidden = true;
	byID("another").hidden = false;
	const heading = answer.querySelector("h1");
	document.title = heading.textContent;
	scrollTo(0, 0);
	heading.focus({ preventScroll: true });
};

// makeReport writes the evidence report and passes its URL to the callback. The program that writes the report is
// large, so it is loaded only on demand.
const makeReport = async (request, pressed, use) => {
	const label = pressed.textContent, current = generation;
	pressed.disabled = true;
	pressed.textContent = t("report_busy");
	try {
		await load("reporter");
		const { html, error } = milepostReport({ ...request, lang });
		if (error) throw error;
		// A blob is used because links within a srcdoc document would navigate away from it.
		if (current === generation) use(URL.createObjectURL(new Blob([html], { type: "text/html" })));
	} catch (e) {
		notify(() => [t("report_failed"), String(e)]);
	}
	pressed.disabled = false;
	pressed.textContent = label;
};

const showReport = (url) => {
	report.src = url;
	report.hidden = false;
	report.scrollIntoView();
};

const download = (url, name) => {
	withAttributes(element("a", ""), { href: url, download: name }).click();
	setTimeout(() => URL.revokeObjectURL(url), 60000);
};

// fitReport makes the frame as tall as the report, to avoid nested scrolling. If the page was opened from a disk, the
// browser does not reveal the report's height.
let fittedWidth = 0;
const fitReport = () => {
	const inside = report.contentDocument;
	if (report.hidden || !inside || report.clientWidth === fittedWidth) return;
	fittedWidth = report.clientWidth;
	report.style.height = "0";
	report.style.height = inside.documentElement.scrollHeight + report.offsetHeight + "px";
};

// choose puts a downloaded file into a file input.
const choose = async (input, response, name) => {
	const transfer = new DataTransfer();
	transfer.items.add(new File([await response.blob()], name));
	input.files = transfer.files;
};

// fetchInto downloads a file from this website into an input, and reports whether it succeeded.
const fetchInto = async (input, url, name) => {
	try {
		const response = await fetch(url, { cache: "no-cache" });
		if (response.ok) await choose(input, response, name);
		return response.ok;
	} catch {
		return false;
	}
};

const fetchPolicy = async () => {
	byID("own-policy").hidden = online && (await fetchInto(policy, "trust.policy", "trust.policy"));
};

// fetchByGrant downloads the file for a link of the form #VIN.SECRET, and returns a notice if it fails. Browsers do not
// send the fragment, so the secret appears in no server log. The link's VIN only selects the file: it says nothing
// about the car in front of the buyer.
const fetchByGrant = async (link) => {
	const dot = link.lastIndexOf("."), car = decodeURIComponent(link.slice(0, dot));
	const response = await fetch("proof", {
		method: "POST",
		headers: { "Content-Type": "application/json" },
		body: JSON.stringify({ vin: car, grant: link.slice(dot + 1) }),
	}).catch(() => null);
	if (response?.ok) return choose(proof, response, car.replaceAll("/", "_") + ".mileproof");
	const refusal = await response?.json().catch(() => null);
	if (!refusal || response.status >= 500 || response.status === 429) return () => [t("unavailable"), t("retry")];
	const reason = ["grant_expired", "grant_revoked"].includes(refusal.code) ? refusal.code : "link_invalid";
	return () => [t("link_refused"), t(reason), t("new_link")];
};

// fetchByName downloads the file named by ?file= from this website, and returns a notice if it fails.
const fetchByName = async (link) => {
	// The name stays percent-encoded, so that a link cannot put a sentence on the page.
	const url = new URL(link, location.href), name = url.pathname.split("/").pop();
	if (url.origin !== location.origin) return () => [t("link_refused"), t("link_foreign")];
	if (!(await fetchInto(proof, url, name))) return () => [t("link_refused"), t("link_missing", { name }), t("new_link")];
};

// followLink asks for the VIN immediately, while the file and the verifier download. It returns a notice on failure.
const followLink = async () => {
	const grant = location.hash.slice(1), name = new URLSearchParams(location.search).get("file");
	if (!online || !(grant.includes(".") || name)) return;
	askVIN();
	const notice = await (grant.includes(".") ? fetchByGrant(grant) : fetchByName(name))
		.catch(() => () => [t("link_refused"), t("new_link")]);
	if (notice) {
		reset();
		setVINOnly(false);
		notify(notice);
	} else if ((await proof.files[0].slice(0, receiptHeader.length).text()) === receiptHeader) {
		check(); // a receipt concerns no car, so it needs no VIN
	}
	return notice;
};

// load starts one of the WebAssembly programs unless it is already running. A failed attempt can be repeated.
const programs = {};
const load = (id) => (programs[id] ??= instantiate(id).catch((e) => {
	delete programs[id];
	throw e;
}));

// instantiate runs a program that is embedded in the page, or that `milepost web` serves separately.
const instantiate = async (id) => {
	while (!byID(id) || (!byID(id).nextSibling && document.readyState === "loading")) {
		await new Promise((resume) => setTimeout(resume, 20));
	}
	const embedded = () => {
		const gzipped = Uint8Array.from(atob(byID(id).textContent), (c) => c.charCodeAt(0));
		const stream = new Blob([gzipped]).stream().pipeThrough(new DecompressionStream("gzip"));
		return new Response(stream, { headers: { "Content-Type": "application/wasm" } });
	};
	const go = new Go(), url = byID(id).dataset.src;
	const { instance } = await WebAssembly.instantiateStreaming(url ? fetch(url) : embedded(), go.importObject);
	go.run(instance); // returns once the program has exported its function
};

const onDrop = (e) => {
	if (e.target.type === "file") return; // the browser handles it
	e.preventDefault();
	const [file] = e.dataTransfer.files;
	if (!file) return;
	// A dropped policy never replaces the website's, because a forger could supply a policy to match the file.
	(file.name.endsWith(".policy") && !byID("own-policy").hidden ? policy : proof).files = e.dataTransfer.files;
	check();
};

const instead = (action) => (e) => {
	e.preventDefault();
	action();
};

const start = () => {
	form.addEventListener("submit", instead(check));
	byID("skip-vin").addEventListener("click", () => check({ withoutVIN: true }));
	byID("another").addEventListener("click", instead(restart));
	vin.addEventListener("input", reset);
	proof.addEventListener("change", () => check());
	policy.addEventListener("change", () => check());
	report.addEventListener("load", () => {
		fittedWidth = 0;
		fitReport();
	});
	addEventListener("resize", fitReport);
	addEventListener("dragover", (e) => e.preventDefault());
	addEventListener("drop", onDrop);
	addEventListener("hashchange", () => location.hash.length > 1 && location.reload());

	reset();
	// If loading fails here, check tries again and reports the error.
	load("program").then(() => (byID("offline").hidden = !byID("program").dataset.src), () => {});
	policyFetched = fetchPolicy();
	linkFetched = followLink();
};

for (const [code, text] of Object.entries(messages)) language.add(new Option(text.language_name, code, false, code === lang));
language.addEventListener("change", () => {
	lang = language.value;
	translate();
	redraw();
});
translate();
if (window.DecompressionStream && window.WebAssembly) start(); // otherwise the notice about old browsers stays
