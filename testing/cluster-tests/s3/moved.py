"""Fills the bucket photos in MinIO (argument: fill), or compares it with that in Metroon (compare). MC_HOST_old and MC_HOST_new name the two."""

import json
import os
import sys
import urllib.parse
import urllib.request
from typing import Any

import boto3

HEADERS = {"ContentType": "text/x-own", "CacheControl": "max-age=60", "ContentDisposition": "inline", "ContentEncoding": "br", "ContentLanguage": "de"}
SIZES = {"empty": 0, "a dir/b+c&ä": 100, "public/large": 70 << 20}


def connect(alias: str) -> Any:
    url = urllib.parse.urlsplit(os.environ["MC_HOST_" + alias])
    return boto3.client("s3", endpoint_url=f"http://{url.hostname}:{url.port}", aws_access_key_id=url.username, aws_secret_access_key=url.password)


old, new = connect("old"), connect("new")
if sys.argv[1] == "fill":
    old.create_bucket(Bucket="photos")
    for key, size in SIZES.items():
        old.put_object(Bucket="photos", Key=key, Body=os.urandom(size), Metadata={"camera": "a b"}, Tagging="kind=raw", **HEADERS)
    statement = {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::photos/public/*"}
    old.put_bucket_policy(Bucket="photos", Policy=json.dumps({"Version": "2012-10-17", "Statement": [statement]}))
    rule = {"ID": "tmp", "Status": "Enabled", "Filter": {"Prefix": "tmp/"}, "Expiration": {"Days": 3}}
    old.put_bucket_lifecycle_configuration(Bucket="photos", LifecycleConfiguration={"Rules": [rule]})
else:
    assert [entry["Key"] for entry in new.list_objects_v2(Bucket="photos")["Contents"]] == sorted(SIZES)
    for key in SIZES:
        before, after = (s3.get_object(Bucket="photos", Key=key) for s3 in (old, new))
        assert before["Body"].read() == after["Body"].read(), key
        assert all(before[name] == after.get(name) for name in (*HEADERS, "Metadata")), (before, after)
        assert new.get_object_tagging(Bucket="photos", Key=key)["TagSet"] == [{"Key": "kind", "Value": "raw"}], key
    assert old.get_bucket_lifecycle_configuration(Bucket="photos")["Rules"] == new.get_bucket_lifecycle_configuration(Bucket="photos")["Rules"]
    urllib.request.urlopen(new.meta.endpoint_url + "/photos/public/large").close()
