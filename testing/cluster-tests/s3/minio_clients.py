"""Makes the same calls of mc and of MinIO's Python SDK on MinIO and on Metroon, and compares their results.

MC_HOST_old and MC_HOST_new are the URLs of the two, with their keys.
"""

import io
import json
import os
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path
from urllib.parse import urlsplit

from minio import Minio, S3Error
from minio.commonconfig import ComposeSource, CopySource, Filter, Tag, Tags
from minio.deleteobjects import DeleteObject
from minio.lifecycleconfig import Expiration, LifecycleConfig, Rule

LARGE = bytes(range(256)) * (21 << 10)
MEMBERS = ("status", "type", "size", "etag", "permission", "tagset")


def fetch(url, method="GET", body=None):
    try:
        with urllib.request.urlopen(urllib.request.Request(url, body, method=method)) as response:
            return response.status, response.read()
    except urllib.error.HTTPError as refusal:
        return refusal.code


def by_sdk(alias):
    url = urlsplit(os.environ["MC_HOST_" + alias])
    s3 = Minio(f"127.0.0.1:{url.port}", url.username, url.password, secure=False)
    tags = Tags()
    tags["a"] = "1 2"
    rule = Rule("Enabled", Filter(tag=Tag("a", "1 2")), "r", expiration=Expiration(days=7))

    def stat(key):
        found = s3.stat_object("sdk", key)
        return found.size, found.etag, found.content_type, found.metadata.get("x-amz-meta-m"), "x-amz-expiration" in found.metadata

    for call in [
        lambda: s3.bucket_exists("sdk"),
        lambda: s3.make_bucket("sdk"),
        lambda: s3.put_object("sdk", "d/small", io.BytesIO(b"text"), 4, "text/plain", {"m": "v"}, tags=tags).etag,
        lambda: s3.put_object("sdk", "large", io.BytesIO(LARGE), -1, part_size=5 << 20).etag,
        lambda: s3.copy_object("sdk", "d/copy", CopySource("sdk", "d/small")).etag,
        lambda: s3.compose_object("sdk", "joined", [ComposeSource("sdk", "large"), ComposeSource("sdk", "d/small")]).object_name,
        lambda: s3.get_object("sdk", "joined", len(LARGE) - 2, 5).read(),
        lambda: s3.set_bucket_lifecycle("sdk", LifecycleConfig([rule])),
        lambda: s3.get_bucket_lifecycle("sdk").rules == [rule],
        lambda: [stat(key) for key in ("d/small", "d/copy", "large")],
        lambda: stat("absent"),
        lambda: [(one.object_name, one.size) for one in s3.list_objects("sdk")],
        lambda: [one.object_name for one in s3.list_objects("sdk", recursive=True, start_after="d/copy")],
        lambda: [one.object_name for one in s3.list_objects("sdk", "d/", include_version=True)],
        lambda: s3.get_object_tags("sdk", "d/copy"),
        lambda: s3.get_bucket_tags("sdk"),
        lambda: s3.get_bucket_policy("sdk"),
        lambda: s3.get_bucket_versioning("sdk").status,
        lambda: s3.get_bucket_encryption("sdk"),
        lambda: fetch(s3.presigned_put_object("sdk", "link"), "PUT", b"linked"),
        lambda: fetch(s3.presigned_get_object("sdk", "link")),
        lambda: s3.remove_bucket("sdk"),
        lambda: list(s3.remove_objects("sdk", [DeleteObject(one.object_name) for one in s3.list_objects("sdk", recursive=True)])),
        lambda: s3.remove_bucket("sdk"),
    ]:
        try:
            yield f"line {call.__code__.co_firstlineno}", call()
        except S3Error as refusal:
            yield f"line {call.__code__.co_firstlineno}", refusal.code


def by_mc(alias):
    anybody = f"http://127.0.0.1:{urlsplit(os.environ['MC_HOST_' + alias]).port}/tool/"
    for line in """ready ALIAS; mb @; mirror tree @; cp @/f @/copy; mv @/copy @/d/moved; ls -r @; stat @/f; du @; find @ --name g; diff tree @
        tag set @/f a=1; tag list @/f; tag remove @/f; anonymous set download @/d; anonymous get @/d; anonymous set none @/d
        anonymous set public @; anonymous get @; ilm rule add --expire-days 3 --tags a=1 @; ilm rule ls @; ilm rule rm --all --force @
        ls --incomplete @; rm -r --force @/d; rb @; rb --force @; ls @""".replace("\n", ";").split(";"):
        words = line.replace("@", "ALIAS/tool").replace("ALIAS", alias).split()
        done = subprocess.run(["mc", "--json", *words], capture_output=True, text=True, timeout=300, check=False)
        said = [[json.loads(record).get(member) for member in MEMBERS] for record in done.stdout.splitlines()]
        # The progress of a mirror has sums in any order.
        yield line.strip(), (done.returncode, words[0] == "mirror" or sorted(said, key=str), fetch(anybody + "f"), fetch(anybody + "d/g"))


Path("tree/d").mkdir(parents=True)
for name in "f", "d/g":
    Path("tree", name).write_text(name)
    # Metroon lists whole seconds, so "mc diff" would find a file of this second newer than its copy.
    os.utime(Path("tree", name), (1e9, 1e9))
faults = [f"{what}\n  MinIO:   {theirs}\n  Metroon: {ours}" for calls in (by_sdk, by_mc)
          for (what, theirs), (_, ours) in zip(calls("old"), calls("new"), strict=True) if theirs != ours]
print(*faults, f"{len(faults)} differences", sep="\n")
sys.exit(bool(faults))
