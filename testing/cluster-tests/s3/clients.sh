#!/bin/sh
# One round of a client that people use, which checks what it has stored. The environment has the endpoint and the key.
set -eu
client=$1
round=$2
mkdir -p "$client-$round/files/a dir/b+c"
cd "$client-$round"
for n in 1 2 3 4 5 6 7 8; do
    head -c $((n * n * 2000)) /dev/urandom >"files/a dir/b+c/$n&ä"
    echo "$round" >"files/a dir.$n"
done
: >files/empty
head -c 11000000 /dev/urandom >files/large

case $client in
    aws)
        aws s3 sync --only-show-errors files "s3://clients/aws/$round"
        aws s3 mv --only-show-errors --recursive "s3://clients/aws/$round" "s3://clients/aws/moved-$round"
        aws s3 sync --only-show-errors "s3://clients/aws/moved-$round" back
        diff -r files back
        ;;
    rclone)
        remote=":s3,provider=Other,env_auth,endpoint='$AWS_ENDPOINT_URL':clients/rclone/$round"
        rclone sync --s3-upload-cutoff 6M files "$remote"
        touch -d 2020-02-02 files/large
        rclone sync files "$remote"
        rclone check files "$remote"
        rclone check --download files "$remote"
        ;;
    s3cmd)
        host=${AWS_ENDPOINT_URL#http://}
        printf '[default]\nhost_base = %s\nhost_bucket = %s\nuse_https = False\n' "$host" "$host" >config
        s3cmd -c config sync files/ "s3://clients/s3cmd/$round/"
        head -c 11000000 /dev/urandom >edited
        curl -fsS -T edited "${METROON_ENDPOINTS%%,*}/v1/content/clients/s3cmd/$round/large"
        s3cmd -c config sync "s3://clients/s3cmd/$round/" files/
        cmp edited files/large
        curl -fsS "$(s3cmd -c config signurl "s3://clients/s3cmd/$round/large" +600)" | cmp - edited
        ;;
    django)
        python3 - <<'END'
import os, urllib.request
from django.conf import settings
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage as media

settings.configure(STORAGES={"default": {"BACKEND": "storages.backends.s3.S3Storage"}},
                   AWS_STORAGE_BUCKET_NAME="clients", AWS_S3_ENDPOINT_URL=os.environ["AWS_ENDPOINT_URL"])
content = open("files/large", "rb").read()
name = media.save("django/a b+ä.png", ContentFile(content))
assert media.listdir("django") == ([], ["a b+ä.png"]) and media.open(name).read() == content
saved_as = 'attachment; filename="a&b%2d.png"'
with urllib.request.urlopen(media.url(name, {"ResponseContentDisposition": saved_as})) as got:
    assert (got.headers["Content-Type"], got.headers["Content-Disposition"]) == ("image/png", saved_as) and got.read() == content
media.delete(name)
assert not media.exists(name)
END
        ;;
    restic)
        export RESTIC_PASSWORD=password RESTIC_REPOSITORY="s3:$AWS_ENDPOINT_URL/clients/restic"
        [ "$round" -gt 1 ] || restic init
        restic backup files
        restic check --read-data
        ;;
    pyarrow)
        python3 - "clients/pyarrow/$round" <<'END'
import os, sys
import pyarrow, pyarrow.dataset, pyarrow.fs

s3 = pyarrow.fs.S3FileSystem(endpoint_override=os.environ["AWS_ENDPOINT_URL"], retry_strategy=pyarrow.fs.AwsStandardS3RetryStrategy(10))
table = pyarrow.table({"n": range(20_000), "part": pyarrow.array([n % 4 for n in range(20_000)], "int32")})
pyarrow.dataset.write_dataset(table, sys.argv[1], filesystem=s3, format="parquet", partitioning=["part"], partitioning_flavor="hive")
assert pyarrow.dataset.dataset(sys.argv[1], filesystem=s3, partitioning="hive").to_table().sort_by("n") == table
s3.delete_dir(sys.argv[1])
assert s3.get_file_info(sys.argv[1]).type == pyarrow.fs.FileType.NotFound
END
        ;;
    tofu)
        # The provisioner runs while the state is locked.
        cat >main.tf <<END
terraform {
  backend "s3" {
    bucket                      = "clients"
    key                         = "tofu/state"
    use_lockfile                = true
    use_path_style              = true
    skip_credentials_validation = true
    skip_requesting_account_id  = true
    skip_metadata_api_check     = true
  }
}
resource "terraform_data" "round" {
  triggers_replace = $round
  provisioner "local-exec" { command = "! tofu plan -no-color 2>second" }
}
output "round" { value = $round }
END
        tofu init -no-color
        tofu apply -no-color -auto-approve
        grep 'Error acquiring the state lock' second
        [ "$(tofu output -raw round)" = "$round" ]
        ;;
esac
