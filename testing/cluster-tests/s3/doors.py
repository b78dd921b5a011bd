"""Changes one tree at random through S3, a mount and REST. After each change, another of them must show what a model does.

The model also has the rules where S3 meets the tree: metadata ends with its content, no change through S3 but public-read opens a closed file,
only what is published and open is public, a rollback changes no rule or policy and publishes nothing closed, times never go back, a rule of days deletes nothing,
and a prefix that S3 has deleted is gone for it, while the mount keeps the directories that it has used.

Arguments: the mounted bucket, its URL for content, the seed, the number of steps, and the command metroon.
"""

import base64
import hashlib
import json
import os
import random
import subprocess
import sys
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

import boto3

mounted, rest, seed, steps = Path(sys.argv[1]), sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
bucket = rest.rsplit("/", 1)[1]
draw = random.Random(seed)
s3 = boto3.client("s3")
s3.meta.events.register("before-sign", lambda request, **_: request.headers.add_header("x-amz-next-year", "1"))
model = {}
published = set()
used = set()
settings = {"policy": None, "rule": None}
times = {}
KEYS = [directory + name for directory in ("", "d/", "d/e/", "d.e/") for name in ("d-f", "g", "g h", "g+h")]


def metroon(*words):
    subprocess.run([*sys.argv[5:], *words], check=True, stdout=subprocess.DEVNULL)


def by_rest(method, key, body=None):
    key = urllib.parse.quote(key)
    url = f"{rest}/{key}" if method != "DELETE" else f"{rest}/{key}".replace("/content/", "/fs/")
    headers = {} if body is None else {"Content-Type": "application/octet-stream"}
    with urllib.request.urlopen(urllib.request.Request(url, body, headers, method=method)) as response:
        return response.read()


def in_mount(key):
    (mounted / key).parent.mkdir(parents=True, exist_ok=True)
    return mounted / key


def in_parts(key, body):
    upload = {"Bucket": bucket, "Key": key, "UploadId": s3.create_multipart_upload(Bucket=bucket, Key=key)["UploadId"]}
    part = s3.upload_part(PartNumber=1, Body=body, **upload)
    s3.complete_multipart_upload(MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]}, **upload)


def by_form(key, body):
    form = s3.generate_presigned_post(bucket, key)
    fields = {name: value.encode() for name, value in form["fields"].items()} | {"file": body}
    parts = b"".join(f'--line\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n'.encode() + value + b"\r\n" for name, value in fields.items())
    urllib.request.urlopen(urllib.request.Request(form["url"], parts + b"--line--\r\n", {"Content-Type": "multipart/form-data; boundary=line"})).close()


def set_acl(path, text):
    url = f"{rest}/{urllib.parse.quote(str(path))}".replace("/content/", "/fs/")
    body = json.dumps({"xattrs": {"system.acl": text and base64.b64encode(text.encode()).decode()}}).encode()
    urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json"}, method="PATCH")).close()


def read(key):
    doors = [lambda: s3.get_object(Bucket=bucket, Key=key)["Body"].read(), (mounted / key).read_bytes, lambda: by_rest("GET", key)]
    try:
        return draw.choice(doors)()
    except (FileNotFoundError, s3.exceptions.NoSuchKey):
        return None
    except urllib.error.HTTPError as error:
        assert error.code == 404
        return None


def is_closed(key):
    if key not in model:
        return False
    # Without an open, the mount may answer from its cache.
    with (mounted / key).open("rb") as file:
        return os.fstat(file.fileno()).st_mode & 0o077 == 0


def is_open(key):
    """Whether all users may read a file, and enter the directories between it and the bucket."""
    paths = [str(path) for path in (Path(key), *Path(key).parents[:-1])]
    for path in paths:
        with urllib.request.urlopen(f"{rest}/{urllib.parse.quote(path)}".replace("/content/", "/fs/")) as response:
            if int(json.load(response)["mode"], 8) & 0o044 != 0o044:
                return False
    return True


def is_under(setting, key):
    return settings[setting] is not None and key.startswith(settings[setting])


def configure():
    setting, prefix = draw.choice(list(settings)), draw.choice([None, "", "d/", "d."])
    settings[setting] = prefix
    if prefix is None:
        (s3.delete_bucket_policy if setting == "policy" else s3.delete_bucket_lifecycle)(Bucket=bucket)
    elif setting == "policy":
        statement = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::{bucket}/{prefix}*"}
        s3.put_bucket_policy(Bucket=bucket, Policy=json.dumps({"Statement": [statement]}))
    else:
        rule = {"Status": "Enabled", "Filter": {"Prefix": prefix}, "Expiration": {"Days": 1}}
        s3.put_bucket_lifecycle_configuration(Bucket=bucket, LifecycleConfiguration={"Rules": [rule]})


def close_or_open(key):
    way = draw.randrange(5)
    if way == 0:
        s3.put_object_acl(Bucket=bucket, Key=key, ACL="private")
        assert not is_public(key), key
    elif way == 2:
        path = draw.choice([Path(key), *Path(key).parents[:-1]])
        set_acl(path, "user::rwx\nuser:bob:---\ngroup::r-x\nother::r-x")
        assert not is_public(key), key
        set_acl(path, None)
    elif way == 1 and "/" in key:
        (mounted / key).parent.chmod(draw.choice([0o700, 0o755, 0o755]))
    else:
        (mounted / key).chmod(draw.choice([0o600, 0o640, 0o644, 0o644]))


def set_modes_again():
    """Opens to strangers what was closed until a rollback."""
    for path in sorted({path for key in KEYS for path in (Path(key), *Path(key).parents[:-1])}):
        url = f"{rest}/{urllib.parse.quote(str(path))}".replace("/content/", "/fs/")
        try:
            with urllib.request.urlopen(url) as response:
                body = json.dumps({"mode": json.load(response)["mode"]}).encode()
        except urllib.error.HTTPError as error:
            assert error.code == 404
            continue
        urllib.request.urlopen(urllib.request.Request(url, body, {"Content-Type": "application/json"}, method="PATCH")).close()


def with_public_acl():
    return {key for key in model if len(s3.get_object_acl(Bucket=bucket, Key=key)["Grants"]) > 1}


def delete_prefix(prefix):
    for entry in s3.list_objects_v2(Bucket=bucket, Prefix=prefix).get("Contents", []):
        s3.delete_object(Bucket=bucket, Key=entry["Key"])
        model.pop(entry["Key"], None)
    for asked in ({"Prefix": prefix}, {"Prefix": prefix[:-1], "Delimiter": "/"}):
        page = s3.list_objects_v2(Bucket=bucket, **asked)
        left = [entry["Key"] for entry in page.get("Contents", [])] + [entry["Prefix"] for entry in page.get("CommonPrefixes", [])]
        assert not any(key.startswith(prefix) for key in left), left


def require_rules(key):
    assert all(directory.is_dir() for directory in used), used
    if key not in model:
        return
    md5 = hashlib.md5(model[key]).hexdigest()
    head = s3.head_object(Bucket=bucket, Key=key)
    assert head["Metadata"].get("md5", md5) == md5, key
    assert ("Expiration" in head) == is_under("rule", key), key
    top = key.partition("/")[0] + "/"
    assert "/" not in key or {"Prefix": top} in s3.list_objects_v2(Bucket=bucket, Delimiter="/")["CommonPrefixes"], key
    if is_under("policy", key):
        assert is_public(key) == is_open(key), key
    else:
        assert not is_public(key) or (key in published and is_open(key)), key


def is_public(key):
    try:
        with urllib.request.urlopen(f"{s3.meta.endpoint_url}/{bucket}/{urllib.parse.quote(key)}"):
            return True
    except urllib.error.HTTPError as error:
        assert error.code == 403
        return False


def change(key, other):
    body = draw.randbytes(draw.choice([0, 10, 5_000, 100_000]))
    kind = draw.randrange(10 if key in model else 4)
    print(kind, key, other, len(body))
    if key in model and draw.randrange(4) == 0:
        close_or_open(key)
    closed = is_closed(key)
    if kind in (2, 3) and key not in model:
        used.add((mounted / key).parent)
    if kind == 0:
        acl = draw.choice(["private", "public-read"])
        s3.put_object(Bucket=bucket, Key=key, Body=body, ACL=acl, Metadata={"md5": hashlib.md5(body).hexdigest()})
        assert is_public(key) == ((acl == "public-read" or is_under("policy", key)) and is_open(key))
        closed &= acl != "public-read"
        published.update([key] if acl == "public-read" else [])
    elif kind == 1:
        draw.choice([in_parts, by_form])(key, body)
    elif kind == 2:
        in_mount(key).write_bytes(body)
        os.utime(mounted / key, (1e9, 1e9))
    elif kind == 3:
        in_mount(key)
        by_rest("PUT", key, body)
    elif kind == 4:
        with in_mount(key).open("ab") as file:
            file.write(body)
        body = model[key] + body
    elif kind == 5:
        s3.copy_object(Bucket=bucket, Key=other, CopySource=f"{bucket}/{key}")
        body = model[other] = model[key]
        assert is_closed(other) or not closed
        assert is_under("policy", other) or not is_public(other)
    elif kind == 6:
        os.replace(mounted / key, in_mount(other))
        model[other], body = model[key], None
    else:
        [lambda: s3.delete_object(Bucket=bucket, Key=key), (mounted / key).unlink, lambda: by_rest("DELETE", key)][kind - 7]()
        body = None
    model[key] = body
    if body is None:
        del model[key]
    else:
        assert is_closed(key) or not closed


def require_listing(prefix, expected):
    pages = s3.get_paginator(draw.choice(["list_objects", "list_objects_v2"])).paginate(
        Bucket=bucket, Prefix=prefix, PaginationConfig={"PageSize": draw.randint(2, 12)})
    files = [entry for page in pages for entry in page.get("Contents", []) if not entry["Key"].endswith("/")]
    assert [(file["Key"], file["Size"]) for file in files] == [(prefix + key, len(expected[key])) for key in sorted(expected)]
    for file in files:
        body = expected[file["Key"].removeprefix(prefix)]
        assert "-" in file["ETag"] or file["ETag"].strip('"') == hashlib.md5(body).hexdigest(), file
        assert tags.setdefault(file["ETag"], body) == body, file
        assert file["LastModified"] >= times.get(file["Key"], file["LastModified"]), file
        times[file["Key"]] = file["LastModified"]


tags = {}
snapshot = {}
for step in range(steps):
    changed = draw.sample(KEYS, 2)
    change(*changed)
    if draw.randrange(6) == 0:
        configure()
    if draw.randrange(15) == 0:
        delete_prefix(draw.choice(["d/", "d/e/", "d.e/"]))
    if step == steps // 3:
        metroon("snapshot", "create", f"/{bucket}", "then")
        snapshot = dict(model)
    elif step == steps // 2:
        metroon("rm", "-r", f"/{bucket}/{in_mount('d/g').parent.name}")
        used.clear()
        require_listing("d/", {})
        if any(key.startswith("d/") for key in model):
            metroon("undelete", f"/{bucket}/d")
    elif step == steps * 2 // 3:
        before = with_public_acl()
        hidden = [key for key in model if "/" not in key and key in snapshot and not is_public(key)]
        metroon("snapshot", "rollback", f"/{bucket}", "then")
        model = dict(snapshot)
        used.clear()
        assert with_public_acl() <= before
        assert not any(map(is_public, hidden)), hidden
        set_modes_again()
        changed = KEYS
    for one in changed:
        assert read(one) == model.get(one), f"{one} in step {step}"
        require_rules(one)
    require_listing("", model)
require_listing(".snapshot/then/", snapshot)
