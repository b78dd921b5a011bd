<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.metroon</groupId>
    <artifactId>metroon-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>metroon-simulator</artifactId>
  <properties>
    <simulation.seconds>0</simulation.seconds>
    <simulation.seeds>15</simulation.seeds>
    <simulation.long>0</simulation.long>
    <!-- Many short-lived objects, few that stay, two busy threads: the serial collector takes the least of the cores. -->
    <!-- With less inlining the second compiler is done sooner. -->
    <test.jvm>-XX:+UseSerialGC -Xmx1g -XX:FreqInlineSize=50 -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6</test.jvm>
    <test.mode>concurrent</test.mode>
    <test.classes>2</test.classes>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-consensus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-replica</artifactId>
    </dependency>
    <dependency>
      <groupId>io.metroon</groupId>
      <artifactId>metroon-testing</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- What a batch printed must be readable afterwards, and seen while it runs. -->
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <simulation.seconds>${simulation.seconds}</simulation.seconds>
            <simulation.seeds>${simulation.seeds}</simulation.seeds>
            <simulation.long>${simulation.long}</simulation.long>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.jacoco</groupId>
        <artifactId>jacoco-maven-plugin</artifactId>
        <configuration>
          <!-- The report is of this module alone; counting lines of the others slows the seeds down. -->
          <includes>
            <include>io/metroon/consensus/simulator/**</include>
          </includes>
        </configuration>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>full</id>
      <properties>
        <simulation.seeds>2000</simulation.seeds>
        <simulation.long>4</simulation.long>
        <test.timeout>80 m</test.timeout>
        <!-- Minutes of one loop: here the second compiler pays. -->
        <test.jvm>-XX:+UseSerialGC</test.jvm>
      </properties>
    </profile>
    <profile>
      <!-- Runs on for simulation.seconds, 3600 unless told. -->
      <id>sim-long</id>
      <properties>
        <simulation.seconds>3600</simulation.seconds>
        <simulation.long>20</simulation.long>
        <test.timeout>365 d</test.timeout>
        <test.jvm.seconds>0</test.jvm.seconds>
        <test.jvm>-XX:+UseSerialGC</test.jvm>
      </properties>
    </profile>
  </profiles>
</project>
