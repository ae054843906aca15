#!/usr/bin/env python3
"""Writes desk.zip: a one-node log and a desk, both created by release d7973f3 through its commands and pages.

Usage: generate.py PATH-TO-RELEASED-BINARY (needs openssl and oathtool)

Every key and name in the archive was invented for it. manifest.json lists the IDs and credentials that tests need.
"""
import base64, hashlib, json, os, re, shutil, subprocess, sys, tempfile, time
from urllib import error, parse, request

BINARY, OUTPUT = os.path.abspath(sys.argv[1]), os.path.abspath("desk")
URL, MEMBER = "http://localhost:17490", "dealer.example/lyon"
CLUSTER = """name = "milepost.example/fixture"
dir = "cluster"
timeout = "1s"
[governors]
names = ["board.example/chair"]
threshold = 1
[[node]]
id = "lyon"
member = "dealer.example/lyon"
address = "127.0.0.1:17411"
votes = true
""" + "".join(f"""[[member]]
name = "{name}"
legal_name = "{legal_name} (example)"
kind = ["{kind}"]
country = "FR"
zone = "Europe/Paris"
admins = ["chief", "deputy"]
""" for name, legal_name, kind in [(MEMBER, "Garage de Lyon", "DLR"), ("arbitration.example", "Arbitration", "ARB")])
manifest = {}


def run(*command):
    return subprocess.run(command, check=True, capture_output=True).stdout


def start(ready, *arguments):
    process = subprocess.Popen([BINARY, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return process, next(line for line in process.stdout if ready in line)


def start_node():
    return start("records can be sent here", "node", "run", "--node", "lyon")[0]


def stop(process):
    process.terminate()
    process.communicate()


def fields(name, page):
    return re.findall(f'name="{name}" value="([^"]*)"', page)


def invitation_code(text):
    return re.search(r"join\?code=([\w-]+)", text)[1]


def encode(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def vin(number):
    return f"VF1AAAA000000000{number}"


class User:
    def __init__(self, name, code):
        self.browser = request.build_opener(request.ProxyHandler({}), request.HTTPCookieProcessor())
        secret = manifest[name + "_totp"] = re.search(r'id="secret">(\w+)', self.open("/join?code=" + code))[1]
        self.post("/join", code=code, name=name.title() + " Exemple", email=name + "@lyon.example",
                  password="three plain words", once=run("oathtool", "--totp", "-b", secret).decode().strip())

    def open(self, path, body=None):
        try:
            return self.browser.open(URL + path, body).read().decode()
        except error.HTTPError as response:
            return response.read().decode()

    def post(self, path, **values):
        return self.open(path, parse.urlencode(values, doseq=True).encode())

    def invite(self, role, **values):
        return invitation_code(self.post("/people/invite", name="Colleague", role=role, **values))

    def new_form(self, label):
        manifest[label] = fields("id", self.open("/visit"))[0]
        return manifest[label]

    def visit(self, label, path="/visit", **values):
        form = self.new_form(label)
        manifest[label + "_file"] = self.open(f"/visit/{form}/papers", f"%PDF-1.4\n% {label}\n".encode())
        seen = fields("seen", self.post(path, id=form, **values))
        self.post(path, id=form, seen=seen, **values)

    def add_passkey(self):
        run("openssl", "genpkey", "-algorithm", "ed25519", "-out", "passkey.pem")
        public = run("openssl", "pkey", "-in", "passkey.pem", "-pubout", "-outform", "DER")[-32:]
        options, credential = json.loads(self.post("/passkey/new"))["publicKey"], os.urandom(16)
        manifest.update(passkey_id=encode(credential), passkey_user=options["user"]["id"])
        # WebAuthn authenticator data with a COSE Ed25519 key, in a CBOR attestation of the format "none".
        data = hashlib.sha256(b"localhost").digest() + b"\x45" + bytes(20) + b"\x00\x10" + credential
        data += bytes.fromhex("a4010103272006215820") + public
        attestation = b"\xa3cfmtdnonegattStmt\xa0hauthData\x58" + bytes([len(data)]) + data
        client = json.dumps({"type": "webauthn.create", "challenge": options["challenge"], "origin": URL})
        assert "/" == self.open("/passkey/made", json.dumps({
            "id": encode(credential), "rawId": encode(credential), "type": "public-key",
            "response": {"clientDataJSON": encode(client.encode()), "attestationObject": encode(attestation)},
        }).encode())


with tempfile.TemporaryDirectory() as directory:
    os.chdir(directory)
    os.environ.update(MILEPOST_CONFIG="cluster.toml", MILEPOST_AS=MEMBER)
    with open("cluster.toml", "w") as file:
        file.write(CLUSTER)
    run(BINARY, "cluster", "genesis")
    node = start_node()
    desk, line = start("join?code", "desk", "--listen", "127.0.0.1:17490", "--url", URL, "--data", "desk")
    try:
        ada = User("ada", invitation_code(line))
        with open("ada.request", "w") as file:
            file.write(ada.open("/key"))
        run(BINARY, "key", "add", "--admin", "chief", "--request", "ada.request")
        ada.add_passkey()
        ben = User("ben", ada.invite("reception", limit="500"))  # his key stays unregistered
        User("odile", ada.invite("customer", cars=vin(1)))
        User("leaver", ada.invite("workshop"))
        ada.post("/people/4", act="close")
        manifest["invitation"] = ada.invite("reader")

        ada.visit("closed", vin=vin(1), km="84,210", work0="Brakes", part0="Pads", price0="731,45",
                  work1="", work2="Wash", work3="Oil change", price3="89")
        ada.visit("open", vin=vin(2), km="48210")
        ada.post(f"/visit/{manifest['open']}/slip", km="84210")
        ada.visit("draft", "/visit/check", vin=vin(3), km="12", work0="Clutch", price0="640")
        ada.visit("erased", vin=vin(6), km="66000", work0="Battery", price0="177.77")
        time.sleep(3)  # the desk uploads in the background
        leaf = re.search(r"/documents/(\w{64})/", ada.open("/cars/" + vin(6)))[1]
        run(BINARY, "document", "erase", leaf, "1", "2")

        stop(node)
        ben.visit("refused", vin=vin(4), km="44000", work0="Tyres", price0="420")
        node = start_node()
        ada.post("/send")
        assert "log refused" in ada.open("/visit/" + manifest["refused"])

        path = f"/cars/{vin(1)}/open/dispute"
        dispute = {"do": "dispute", "claim": "other", "for": "self", "arbitrator": "arbitration.example",
                   "targets": fields("targets", ada.open(path))[0]}
        ada.post(path + "?keep=on", id=ada.new_form("case_draft"), say="An unfinished letter", **dispute)
        ada.post(path, id=ada.new_form("case_sent"), say="A delivered letter", **dispute)

        stop(node)
        ada.visit("queued", vin=vin(5), km="55000", work0="Exhaust", price0="255.50")
        assert "Saved here" in ada.open("/visit/" + manifest["queued"])
    finally:
        stop(desk)
        node.kill()
    manifest["written"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    with open("manifest.json", "w") as file:
        json.dump(manifest, file, indent=2)
    shutil.make_archive(OUTPUT, "zip")
