<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>dev.balsa</groupId><artifactId>balsa</artifactId><version>0.1.0-SNAPSHOT</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>balsa-search</artifactId>
  <name>Balsa Search</name>
  <description>Search indexes over hashes and JSON documents, and their queries.</description>

  <properties><surefire.forks>1</surefire.forks></properties>

  <dependencies>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-types</artifactId></dependency>
    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-query</artifactId></dependency>
    <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.locationtech.jts</groupId><artifactId>jts-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></dependency>

    <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource><directory>${project.build.directory}/unpacked</directory></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The tests see only the parts of ICU and JTS that the package has. -->
          <classpathDependencyExcludes><exclude>com.ibm.icu:icu4j</exclude><exclude>org.locationtech.jts:jts-core</exclude></classpathDependencyExcludes>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>unpack</id>
            <phase>generate-resources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.lucene</groupId>
                  <artifactId>lucene-analysis-common</artifactId>
                  <includes>org/tartarus/**,META-INF/LICENSE.txt,META-INF/NOTICE.txt</includes>
                </artifactItem>
                <artifactItem>
                  <groupId>com.ibm.icu</groupId>
                  <artifactId>icu4j</artifactId>
                  <includes>**/icu/lang/*.class,**/icu/text/Normalizer2*.class,**/icu/text/UTF16*.class,
                    **/icu/util/CodePoint*.class,**/icu/util/*Exception.class,**/icu/util/*ValueIterator*.class,**/icu/util/VersionInfo*.class,
                    **/icu/impl/*Cache*.class,**/icu/impl/ClassLoaderUtil*.class,**/icu/impl/*Exception.class,**/icu/impl/EmojiProps*.class,
                    **/icu/impl/ICUBinary*.class,**/icu/impl/ICUConfig*.class,**/icu/impl/ICUData.class,**/icu/impl/ICUData$*.class,**/icu/impl/ICUDebug.class,
                    **/icu/impl/Norm*.class,**/icu/impl/Trie2*.class,**/icu/impl/UCaseProps*.class,**/icu/impl/UCharacterProperty*.class,
                    **/ICUConfig.properties,**/nfkc_cf.nrm,**/ucase.icu,**/uprops.icu,**/uemoji.icu</includes>
                </artifactItem>
                <artifactItem>
                  <groupId>org.locationtech.jts</groupId>
                  <artifactId>jts-core</artifactId>
                  <includes>**/jts/algorithm/*.class,**/jts/algorithm/locate/**,**/jts/geom/*.class,**/jts/geom/impl/**,**/jts/geom/util/**,
                    **/jts/index/*.class,**/jts/index/chain/**,**/jts/index/hprtree/**,**/jts/index/intervalrtree/**,**/jts/index/strtree/**,
                    **/jts/io/Ordinate*.class,**/jts/io/ParseException.class,**/jts/io/WKT*.class,**/jts/math/**,**/jts/noding/*.class,
                    **/jts/operation/relateng/**,**/jts/operation/valid/**,**/jts/shape/fractal/HilbertCode.class,**/jts/util/**</includes>
                  <excludes>**/TestBuilderProxy.class</excludes>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/unpacked</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
