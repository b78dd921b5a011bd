<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metroon</groupId>
    <artifactId>metroon-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>metroon-embedded</artifactId>
  <name>metroon-embedded</name>

  <dependencies>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-fs-gateway</artifactId>
    </dependency>
    <dependency>
      <!-- Otherwise users would get the older one of Vert.x, beside this build's jackson-databind. -->
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
