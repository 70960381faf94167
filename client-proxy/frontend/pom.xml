<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-proxy-frontend</artifactId>
  <name>Balsa Frontend</name>
  <description>The client-facing layer: connections, routing, ordered replies, and the standalone proxy.</description>

  <properties><surefire.machine>${surefire.elsewhere}</surefire.machine></properties>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-query</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-backend</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource><directory>${project.build.directory}/webjars</directory></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>library-of-the-console</id>
            <phase>generate-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.webjars.npm</groupId>
                  <artifactId>preact</artifactId>
                  <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
                </artifactItem>
              </artifactItems>
              <includes>**/preact/*/dist/preact.module.js,**/preact/*/LICENSE</includes>
              <!-- Unpacking into the classes would make the jar look changed, and the dependent modules recompile. -->
              <outputDirectory>${project.build.directory}/webjars/console/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration><environmentVariables><LC_ALL>C</LC_ALL></environmentVariables></configuration>
      </plugin>
    </plugins>
  </build>
</project>
