#!/usr/bin/env python3
"""Writes desk.zip: the garage's desk from `demo --desk` of release 65cc584, with one mail that awaits delivery.

Usage: generate.py PATH-TO-RELEASED-BINARY (needs oathtool)

Every key and name in the archive was invented for it. The archive has no node's data. manifest.json lists the
credentials that tests need, and values that the release showed on its pages.
"""
import glob, json, os, re, socket, subprocess, sys, tempfile, time, zipfile
from urllib import parse, request

BINARY, OUTPUT = os.path.abspath(sys.argv[1]), os.path.abspath("desk.zip")
URL, MEMBER, PASSWORD = "http://localhost:17490", "dealer.example/lyon", "seven green practice vans"
browser = request.build_opener(request.ProxyHandler({}), request.HTTPCookieProcessor())
manifest = {"password": PASSWORD}


def start(ready, *arguments):
    process = subprocess.Popen([BINARY, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    return process, next(line for line in process.stdout if ready in line)


def stop(process):
    process.terminate()
    process.communicate()


def get(path, body=None):
    return browser.open(URL + path, body).read().decode()


def submit(path, field, **values):
    """Submits the form that has the named field, with its hidden fields and tick boxes."""
    form = next(form for form in re.findall(r"<form.*?</form>", get(path), re.S) if f'name="{field}"' in form)
    action = re.match(r'<form[^>]* action="([^"#]*)', form)
    preset = re.findall(r'<input type="(?:hidden|checkbox)"[^>]* name="(\w+)" value="([^"]*)"', form)
    return get(action[1] if action else path, parse.urlencode(preset + list(values.items())).encode())


with tempfile.TemporaryDirectory() as directory, socket.create_server(("127.0.0.1", 0)) as mail_server:
    os.chdir(directory)
    demo = start("http://", "demo", "--desk", "--dir", "demo")[0]
    time.sleep(3)  # the desks submit their records in the background
    stop(demo)
    os.chdir("demo")
    desk, line = start("/join?code=", "desk", "--config", "cluster.toml", "--as", MEMBER, "--invite",
                       "--data", "desk/dealer.example_lyon", "--listen", "127.0.0.1:17490",
                       "--portal-listen", "127.0.0.1:17495", "--mail-from", "service@garage.example",
                       "--smtp", f"smtp://127.0.0.1:{mail_server.getsockname()[1]}")
    try:
        code = re.search(r"code=([\w-]+)", line)[1]
        secret = manifest["totp"] = re.search(r'id="secret"[^>]*>([^<]*)', get("/join?code=" + code))[1].replace(" ", "")
        once = subprocess.run(["oathtool", "--totp", "-b", secret], check=True, capture_output=True, text=True).stdout
        get("/join", parse.urlencode(dict(code=code, name="Ada Exemple", email="ada@lyon.example",
                                          password=PASSWORD, once=once.strip())).encode())
        page = submit("/customers", "customer", customer="Robin Exemple", email="robin@owner.example")
        customer = re.search(r"/clients/(\d+)", page)[1]
        submit("/clients/" + customer, "email", email="robin@owner.example", vins="VF1AAAA0000000099")
        with mail_server.accept()[0] as connection:
            connection.sendall(b"421 4.3.2 try again later\r\n")

        manifest["invoices"] = {
            path: re.search(r"<h1.*?([A-Z]*-?\d[\d-]+)", get(path), re.S)[1]
            for account in set(re.findall(r'href="(/billing/\d+)"', get("/billing")))
            for path in re.findall(r'href="(/invoices/\d+)"', get(account))}
    finally:
        stop(desk)
    manifest["written"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    with zipfile.ZipFile(OUTPUT, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("manifest.json", json.dumps(manifest, indent=2, sort_keys=True))
        archive.write("desk/dealer.example_lyon/desk.db", "desk/desk.db")
        for pattern in "cluster.toml", "**/founding.json", "**/trust.policy", "**/keys/dealer.example_lyon.*":
            for name in glob.glob(pattern, recursive=True):
                archive.write(name)
