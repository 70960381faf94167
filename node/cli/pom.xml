<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-node</artifactId>
  <name>Balsa Command Line</name>
  <description>The balsa program: arguments, output, and the setup of its JVM. Its jar is the one that the launcher starts.</description>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-server</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-cluster</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-server</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- The launcher and the packages expect the node's build output in this directory. -->
    <directory>${project.basedir}/../target</directory>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- The launcher puts all of lib on the class path, so jars of earlier versions must not stay there. -->
            <id>remove-old-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/lib</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>classpath-for-the-launcher</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><includeScope>runtime</includeScope><outputDirectory>${project.build.directory}/lib</outputDirectory></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
