package io.metroon.programs;

import org.apache.spark.sql.SparkSession;

/** Runs the SQL in its second argument. Then writes partitioned Parquet to the URI in the first, appends to it, and prints what it reads there. */
public final class SparkRound {
    private SparkRound() {}

    public static void main(String[] arguments) {
        SparkSession spark = SparkSession.builder()
                .master("local[4]")
                .config("spark.ui.enabled", false)
                .config("spark.driver.host", "127.0.0.1")
                .config("spark.driver.bindAddress", "127.0.0.1")
                .config("spark.sql.shuffle.partitions", 2)
                .getOrCreate();
        for (String statement : arguments[1].split(";", -1)) {
            if (!statement.isBlank()) {
                spark.sql(statement).collectAsList().forEach(row -> System.out.println("example " + row));
            }
        }
        for (long first : new long[] {0, 200_000}) {
            spark.range(first, first + 200_000, 1, 4)
                    .selectExpr("id", "sha2(cast(id as string), 256) as hash", "id % 10 as part")
                    .write()
                    .mode("append")
                    .partitionBy("part")
                    .parquet(arguments[0]);
        }
        System.out.println("read "
                + spark.read()
                        .parquet(arguments[0])
                        .where("hash = sha2(cast(id as string), 256) and part = id % 10")
                        .selectExpr("count(*)", "count(distinct id)", "count(distinct part)")
                        .first());
        spark.stop();
    }
}
