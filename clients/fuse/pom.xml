<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metroon</groupId>
    <artifactId>metroon-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>metroon-fuse</artifactId>
  <properties>
    <test.processors.phase>test</test.processors.phase>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-files</artifactId>
    </dependency>
    <!-- Java 17 can't call mount(2), or read a descriptor that it has not opened. -->
    <dependency>
      <groupId>net.java.dev.jna</groupId>
      <artifactId>jna</artifactId>
    </dependency>
  </dependencies>
</project>
