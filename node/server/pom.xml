<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-node</artifactId>
  <name>Balsa Node</name>
  <description>The node process and the balsa command: administration, metrics, backups, PSYNC and migration.</description>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-cluster</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-frontend</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-raft-jraft</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- The AWS SDK uses the JDK's HTTP client, so its other clients are excluded. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-cluster</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- The launcher and the packages expect the node's build output in this directory. -->
    <directory>${project.basedir}/../target</directory>
    <plugins>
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
