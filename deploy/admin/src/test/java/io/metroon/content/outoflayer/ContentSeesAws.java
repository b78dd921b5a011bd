package io.metroon.content.outoflayer;

import software.amazon.awssdk.services.s3.S3Client;

/** Breaks a rule on purpose, to prove that it works. */
record ContentSeesAws(S3Client seen) {}
