<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-server</artifactId>
  <name>Balsa Server</name>
  <description>The node: assembly, startup, administration commands, metrics, PSYNC and the change feed.</description>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-transfer</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-frontend</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-backend</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-cluster</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions><execution><id>testkit</id><goals><goal>test-jar</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>io.github.git-commit-id</groupId>
        <artifactId>git-commit-id-maven-plugin</artifactId>
        <executions><execution><goals><goal>revision</goal></goals></execution></executions>
        <configuration>
          <dotGitDirectory>${project.parent.basedir}/.git</dotGitDirectory>
          <failOnNoGitDirectory>false</failOnNoGitDirectory>
          <abbrevLength>8</abbrevLength>
          <gitDescribe><skip>true</skip></gitDescribe>
          <generateGitPropertiesFile>true</generateGitPropertiesFile>
          <generateGitPropertiesFilename>${project.build.outputDirectory}/dev/balsa/node/metrics/build.properties</generateGitPropertiesFilename>
          <includeOnlyProperties>
            <property>^git.build.version$</property>
            <property>^git.commit.id.abbrev$</property>
            <property>^git.dirty$</property>
          </includeOnlyProperties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
