<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-system-tests</artifactId>
  <name>Balsa System Tests</name>
  <description>Black-box tests with real processes, real clients and injected faults.</description>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-chaos-harness</artifactId></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-transfer</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <!-- Orders a parallel build, because these tests have timeouts and the simulation takes every core. -->
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-simulation</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- Copies nothing, but creates target/classes. A forked javac warns about a missing directory on its class path. -->
    <resources>
      <resource><directory>src</directory><excludes><exclude>**</exclude></excludes></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
    </plugins>
  </build>
</project>
