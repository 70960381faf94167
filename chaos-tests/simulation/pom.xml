<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-simulation</artifactId>
  <name>Balsa Simulation</name>
  <description>The deterministic simulation of whole clusters.</description>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-chaos-harness</artifactId></dependency>
    <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
