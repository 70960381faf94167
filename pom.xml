<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.balsa</groupId>
  <artifactId>balsa</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Balsa</name>
  <description>A Redis-compatible, strongly consistent, sharded in-memory data-structure store.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>proto</module>
    <module>proto/query</module>
    <module>raft/api</module>
    <module>raft/log</module>
    <module>raft/jraft</module>
    <module>client-proxy/backend</module>
    <module>client-proxy/runtime</module>
    <module>client-proxy/frontend</module>
    <module>node/lua</module>
    <module>node/engine</module>
    <module>node/types</module>
    <module>node/search</module>
    <module>node/commands</module>
    <module>node/replica</module>
    <module>node/cluster</module>
    <module>node/transfer</module>
    <module>node/server</module>
    <module>node/cli</module>
    <module>chaos-tests/harness</module>
    <module>chaos-tests/simulation</module>
    <module>chaos-tests/system</module>
  </modules>

  <!-- All dependency and plugin versions are defined here. -->
  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <java.release>25</java.release>
    <maven.minimum>3.10</maven.minimum>

    <jraft.version>1.4.1</jraft.version>
    <bolt.version>1.6.12</bolt.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
    <jctools.version>4.0.7</jctools.version>
    <metrics.version>4.2.40</metrics.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <aws.version>2.61.10</aws.version>
    <jackson.version>3.3.1</jackson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <fastdoubleparser.version>2.0.1</fastdoubleparser.version>
    <icu.version>79.1</icu.version>
    <commons-codec.version>1.23.0</commons-codec.version>
    <jts.version>1.20.0</jts.version>
    <lucene.version>10.6.1</lucene.version>
    <re2j.version>1.9</re2j.version>
    <preact.version>10.28.0</preact.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>
    <jmh.version>1.37</jmh.version>
    <jedis.version>8.0.2</jedis.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <redisson.version>4.9.0</redisson.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <!-- Helm and the Kubernetes API models, used only by deploy/test/chart. -->
    <helm-java.version>0.0.21</helm-java.version>
    <kubernetes-client.version>27.0.1</kubernetes-client.version>
    <spring-session.version>4.2.0</spring-session.version>
    <reactor.version>3.9.1</reactor.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <plugin.spotless.version>3.12.0</plugin.spotless.version>
    <plugin.enforcer.version>3.8.0</plugin.enforcer.version>
    <plugin.compiler.version>3.16.0</plugin.compiler.version>
    <plugin.surefire.version>3.7.0</plugin.surefire.version>
    <plugin.jacoco.version>0.8.16</plugin.jacoco.version>
    <plugin.jar.version>3.5.1</plugin.jar.version>
    <plugin.resources.version>3.5.0</plugin.resources.version>
    <plugin.dependency.version>3.11.0</plugin.dependency.version>
    <plugin.protobuf.version>5.1.14</plugin.protobuf.version>
    <plugin.git.version>10.1.1</plugin.git.version>
    <plugin.clean.version>3.5.0</plugin.clean.version>
    <plugin.install.version>3.2.0</plugin.install.version>
    <plugin.deploy.version>3.2.0</plugin.deploy.version>
    <plugin.site.version>3.22.0</plugin.site.version>
    <surefire.jvm>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseCompactObjectHeaders -XX:+UseSerialGC -Xms1g -Xmx1g -XX:InlineSmallCode=600 -XX:MaxInlineLevel=9 -XX:LoopOptsCount=5 -XX:-PartialPeelLoop -Xlog:pagesize=off -Dcom.google.protobuf.use_unsafe_pre22_gencode=true</surefire.jvm>
    <!-- Extra JVM options for tests. Some modules set an unusual locale and time zone to expose dependence on the environment. -->
    <surefire.machine/>
    <!-- The number of JVMs that share a module's tests. The chaos tier always uses one. -->
    <surefire.forks>2</surefire.forks>
    <jvm.pages>-XX:-UseLargePages</jvm.pages>
    <surefire.elsewhere>-Duser.language=fa -Duser.country=IR -Duser.timezone=Asia/Kathmandu</surefire.elsewhere>
    <argLine/>
    <!-- Test tiers: see docs/development/testing.md. The profile of another tier turns the unit tier off. -->
    <unit.skip>${skipTests}</unit.skip>
    <unit.excluded>integration,chaos,nightly</unit.excluded>
    <unit.strict>true</unit.strict>
    <!-- The highest compilation level in the unit tier. Level 4 pays off only in modules whose tests compute for long. -->
    <unit.jit>1</unit.jit>
    <skipTests>false</skipTests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Raft itself: elections, log replication, membership. Balsa has its own transport, so Bolt, its netty-all and Hessian are excluded. -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <exclusion><groupId>com.alipay.sofa</groupId><artifactId>bolt</artifactId></exclusion>
          <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
          <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></exclusion>
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Current releases of JRaft's own dependencies. Disruptor stays at JRaft's version, because 4.0 lacks interfaces that JRaft uses. -->
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang3.version}</version></dependency>
      <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
      <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${metrics.version}</version></dependency>
      <!-- Sockets of clients, proxies and replicas. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Control plane messages (cluster map) and JRaft's own messages. -->
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <!-- The files of the disk tier, and JRaft's stock log storage. -->
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <!-- Logging: the API in all modules, the backend only in the server. -->
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <!-- The command line of the balsa launcher. -->
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <!-- S3 for backups, with the credential sources, retries and checksums of every AWS tool. sts is for IAM roles. -->
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- The JSON of the command line and of trace exports. -->
      <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <!-- Reads the doubles of JSON documents from bytes, exactly and several times faster than the JDK. -->
      <dependency><groupId>ch.randelshofer</groupId><artifactId>fastdoubleparser</artifactId><version>${fastdoubleparser.version}</version></dependency>
      <!-- The regular expressions of JSONPath. Unlike java.util.regex, it needs linear time and a bounded stack. -->
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <!-- The Snowball stemmers of full-text search. Only they go into the jar, which saves 6 MB. Lucene is also the peer of the search benchmark. -->
      <dependency><groupId>org.apache.lucene</groupId><artifactId>lucene-analysis-common</artifactId><version>${lucene.version}</version></dependency>
      <!-- Unicode properties and case folding for search, independent of the JDK. Its locale data are left out, which saves 11 MB. -->
      <dependency><groupId>com.ibm.icu</groupId><artifactId>icu4j</artifactId><version>${icu.version}</version></dependency>
      <!-- Well-known text and the relations of polygons, for GEOSHAPE fields. Only these parts go into the jar. -->
      <dependency><groupId>org.locationtech.jts</groupId><artifactId>jts-core</artifactId><version>${jts.version}</version></dependency>
      <!-- Double Metaphone, for phonetic search. -->
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>${commons-codec.version}</version></dependency>
      <!-- Reads the key formats of OpenSSL that the JDK does not, and issues the certificates of trial clusters. -->
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <!-- Updates the console's tables without losing focus or selection, in 5 KB and better than custom code would. Only one file of it goes into the jar. -->
      <dependency><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>${preact.version}</version></dependency>
      <!-- Null annotations, checked by NullAway. -->
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>

      <!-- Tests: runner, assertions, waiting for conditions, architecture rules, benchmarks. -->
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
      <!-- Tests: the branch coverage of the simulation, which instruments classes in its own class loader. -->
      <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.core</artifactId><version>${plugin.jacoco.version}</version></dependency>
      <!-- Tests: widely used Redis clients. -->
      <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>${jedis.version}</version></dependency>
      <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>${lettuce.version}</version></dependency>
      <!-- Used by Lettuce and Redisson. Older versions carry annotations whose classes are missing. -->
      <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId><version>${reactor.version}</version></dependency>
      <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>${redisson.version}</version></dependency>
      <!-- Tests: a web session store that uses TTLs, an index and keyspace events. It pulls in spring-data-redis. -->
      <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>${spring-session.version}</version></dependency>

      <!-- Tests: reads the compose file of the chaos tests. Redisson depends on it too. -->
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>

      <!-- Tests: JRaft's stock transport, the baseline for benchmarks of Balsa's. -->
      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>bolt</artifactId>
        <version>${bolt.version}</version>
        <exclusions>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
          <exclusion><groupId>com.alipay.sofa</groupId><artifactId>hessian</artifactId></exclusion>
        </exclusions>
      </dependency>

      <!-- Balsa's modules. -->
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-raft-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-raft-log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-raft-jraft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-frontend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-lua</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-search</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-types</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-replica</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-query</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-backend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-transfer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-chaos-harness</artifactId><version>${project.version}</version></dependency>
      <!-- Test helpers that other modules use. -->
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proto</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-raft-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-runtime</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-commands</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-cluster</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-transfer</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-proxy-backend</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>dev.balsa</groupId><artifactId>balsa-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>${plugin.clean.version}</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>${plugin.install.version}</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>${plugin.deploy.version}</version></plugin>
        <plugin><artifactId>maven-site-plugin</artifactId><version>${plugin.site.version}</version></plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${plugin.jar.version}</version>
          <!-- Keeps details of the build environment out of the manifest, so that the build is reproducible. -->
          <configuration><archive><manifest><addDefaultEntries>false</addDefaultEntries><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive></configuration>
          <executions>
            <execution>
              <id>testkit</id>
              <!-- Built (empty) even when tests are skipped, because Maven still resolves it. -->
              <configuration><skip>false</skip><excludes><exclude>commands/**</exclude></excludes></configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>${plugin.resources.version}</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>${plugin.dependency.version}</version></plugin>
        <!-- Records the commit for the version string, without needing a git program. -->
        <plugin><groupId>io.github.git-commit-id</groupId><artifactId>git-commit-id-maven-plugin</artifactId><version>${plugin.git.version}</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${plugin.protobuf.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${plugin.compiler.version}</version>
          <configuration>
            <release>${java.release}</release>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-restricted,-incubating</arg>
              <arg>--add-modules=jdk.incubator.vector</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${plugin.surefire.version}</version>
          <configuration>
            <argLine>@{argLine} ${jvm.pages} ${surefire.jvm} ${surefire.machine}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <forkCount>${surefire.forks}</forkCount>
            <systemPropertyVariables>
              <!-- Modules below the processes have no logging backend. -->
              <slf4j.internal.verbosity>ERROR</slf4j.internal.verbosity>
              <!-- The architecture rules match names, so they need no classes of the JDK or of libraries. -->
              <archunit.resolveMissingDependenciesFromClassPath>false</archunit.resolveMissingDependenciesFromClassPath>
            </systemPropertyVariables>
            <environmentVariables>
              <!-- The nodes of a test live for seconds, in which the optimising compiler would take most of the machine. -->
              <BALSA_JAVA_OPTS>-XX:TieredStopAtLevel=1</BALSA_JAVA_OPTS>
              <!-- Tests use fixed keys and a local server; the AWS SDK must not look for other credentials. -->
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
              <AWS_CONFIG_FILE>/dev/null</AWS_CONFIG_FILE>
              <AWS_SHARED_CREDENTIALS_FILE>/dev/null</AWS_SHARED_CREDENTIALS_FILE>
            </environmentVariables>
          </configuration>
          <executions>
            <execution>
              <id>default-test</id>
              <configuration>
                <skipTests>${unit.skip}</skipTests>
                <argLine>@{argLine} ${jvm.pages} ${surefire.jvm} -XX:TieredStopAtLevel=${unit.jit} -XX:ReservedCodeCacheSize=240m ${surefire.machine}</argLine>
                <excludedGroups>${unit.excluded}</excludedGroups>
                <systemPropertyVariables><balsa.tier.unit>${unit.strict}</balsa.tier.unit></systemPropertyVariables>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.jacoco</groupId>
          <artifactId>jacoco-maven-plugin</artifactId>
          <version>${plugin.jacoco.version}</version>
        </plugin>
        <!-- Formats the Java sources and removes unused imports: mvn spotless:apply. .ci/lint checks the result. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${plugin.spotless.version}</version>
          <configuration>
            <lineEndings>UNIX</lineEndings>
            <java><palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat></java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${plugin.enforcer.version}</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>${java.release}</version></requireJavaVersion>
                <requireMavenVersion><version>${maven.minimum}</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Short-lived JVMs spend much of their time on the page faults of a new heap, above all in virtual machines. -->
    <profile>
      <id>huge-pages</id>
      <activation><file><exists>/sys/kernel/mm/transparent_hugepage/enabled</exists></file></activation>
      <properties><jvm.pages>-XX:+UseTransparentHugePages</jvm.pages></properties>
    </profile>
    <profile>
      <id>integration</id>
      <properties><unit.skip>true</unit.skip></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>integration</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>integration</groups>
                  <excludedGroups>nightly</excludedGroups>
                  <reportsDirectory>${project.build.directory}/surefire-reports/integration</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The command, script and differential suites, on servers that move every value to the disk tier after each command. -->
      <id>tiered</id>
      <properties><unit.skip>true</unit.skip></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>tiered</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <includes>
                    <include>%regex[dev/balsa/node/(command|system/.*)/.*(Differential|Transcript|Transaction|Model|Script(?!s).*)Test.class]</include>
                    <include>%regex[dev/balsa/node/command/(AllTypes|BadInput|CallsFromScripts|IndexChanges|ValueCopies)Test.class]</include>
                    <include>%regex[dev/balsa/node/system/.*/(KeyEvents|Pipelines|TransactionScripts|Dump)Test.class]</include>
                  </includes>
                  <excludedGroups>nightly</excludedGroups>
                  <systemPropertyVariables><balsa.placement>all</balsa.placement></systemPropertyVariables>
                  <reportsDirectory>${project.build.directory}/surefire-reports/tiered</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>chaos</id>
      <properties><unit.skip>true</unit.skip></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>chaos</id>
                <phase>integration-test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <groups>chaos</groups>
                  <excludedGroups>nightly</excludedGroups>
                  <forkCount>1</forkCount>
                  <reportsDirectory>${project.build.directory}/surefire-reports/chaos</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Writes the class paths with which .ci/long starts JUnit. -->
    <profile>
      <id>long</id>
      <dependencies>
        <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-console</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>test-classpath</id>
                <phase>package</phase>
                <goals><goal>build-classpath</goal></goals>
                <configuration><outputFile>${project.build.directory}/test-classpath</outputFile></configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- A test that is selected by name runs whatever its tier. -->
    <profile>
      <id>selected-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <unit.excluded/>
        <unit.strict>false</unit.strict>
        <unit.jit>4</unit.jit>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- Error Prone and NullAway, on sources and tests. They make compilation about four times slower. .mvn/jvm.config opens javac to them. -->
    <profile>
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
              </annotationProcessorPaths>
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <!-- MixedMutabilityReturnType rejects List.of() as an empty result, and asks for Guava's types. -->
                <!-- The checks from ForOverride to DoNotMock are costly and concern libraries that Balsa does not use. -->
                <arg>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated.* -Xep:DoNotCallSuggester:OFF -Xep:UnnamedVariable:OFF -Xep:OperatorPrecedence:OFF -Xep:RefactorSwitch:OFF -Xep:EnumOrdinal:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:InvalidParam:OFF -Xep:MissingSummary:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:ForOverride:OFF -Xep:TruthIncompatibleType:OFF -Xep:Immutable:OFF -Xep:FutureTransformAsync:OFF -Xep:ASTHelpersSuggestions:OFF -Xep:InlineMeInliner:OFF -Xep:PrivateSecurityContractProtoAccess:OFF -Xep:RxReturnValueIgnored:OFF -Xep:JodaToSelf:OFF -Xep:JodaPlusMinusLong:OFF -Xep:JodaDateTimeConstants:OFF -Xep:FloggerArgumentToString:OFF -Xep:RestrictedApi:OFF -Xep:AutoValueSubclassLeaked:OFF -Xep:DirectInvocationOnMock:OFF -Xep:CompileTimeConstant:OFF -Xep:MemoizeConstantVisitorStateLookups:OFF -Xep:LenientFormatStringValidation:OFF -Xep:ChainedAssertionLosesContext:OFF -Xep:DoNotMock:OFF -Xep:DefaultLocale:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
              </compilerArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution><id>agent</id><goals><goal>prepare-agent</goal></goals></execution>
              <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
