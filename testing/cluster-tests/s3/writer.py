"""Writes objects until the file "end-s3" exists, and then reads all of them. One multipart upload stays open all that time."""

import time
from pathlib import Path

import boto3
from botocore.config import Config

BUCKET = "objects"
s3 = boto3.client("s3", config=Config(retries={"mode": "standard", "max_attempts": 5}))


def content(turn: int) -> bytes:
    """Every third is too large to travel in the log."""
    return f"{turn}\n".encode() * (40_000 if turn % 3 == 0 else 10)


s3.create_bucket(Bucket=BUCKET)
upload = s3.create_multipart_upload(Bucket=BUCKET, Key="0")["UploadId"]
tag = s3.upload_part(Bucket=BUCKET, Key="0", UploadId=upload, PartNumber=1, Body=content(0))["ETag"]
turns = 1
while not Path("end-s3").exists():
    s3.put_object(Bucket=BUCKET, Key=str(turns), Body=content(turns))
    turns += 1
    print("round", flush=True)
    time.sleep(0.5)
s3.complete_multipart_upload(Bucket=BUCKET, Key="0", UploadId=upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": tag}]})
for written in range(turns):
    assert s3.get_object(Bucket=BUCKET, Key=str(written))["Body"].read() == content(written), written
print("all is there")
