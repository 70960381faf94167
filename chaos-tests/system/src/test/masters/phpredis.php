<?php
// What phpredis makes of a cluster: 300 keys, and commands that go to all masters. Arguments: host:port ...
$client = new RedisCluster(null, array_slice($argv, 1), 10, 10);

function counted($client) {
    return array_sum(array_map(fn($master) => $client->dbSize($master), $client->_masters()));
}

function flush_all($client) {
    foreach ($client->_masters() as $master) {
        $client->flushAll($master);
    }
}

flush_all($client);
for ($i = 0; $i < 300; $i++) {
    $client->set("key:$i", $i);
}
echo 'counted ', counted($client), "\n";
echo 'listed ', count($client->keys('*')), "\n";
$client->setOption(Redis::OPT_SCAN, Redis::SCAN_RETRY);
$found = [];
foreach ($client->_masters() as $master) {
    $cursor = null;
    while ($keys = $client->scan($cursor, $master, '*', 50)) {
        foreach ($keys as $key) {
            $found[$key] = true;
        }
    }
}
echo 'scanned ', count($found), "\n";
$sum = 0;
for ($i = 0; $i < 300; $i++) {
    $sum += $client->eval("return redis.call('INCRBY', KEYS[1], ARGV[1])", ["key:$i", 1], 1);
}
echo 'scripts ', $sum, "\n";
// Its subscribe() never returns, and it has no threads: another process of it speaks.
$speaker = proc_open([PHP_BINARY, '-r', '$c = new RedisCluster(null, array_slice($argv, 1), 10, 10);'
    . 'for ($i = 0; $i < 200; $i++) { $c->publish("news", "hello"); usleep(50000); }', '--', ...array_slice($argv, 1)], [], $pipes);
try {
    $client->subscribe(['news'], function ($client, $channel, $message) use ($speaker) {
        echo 'heard ', $message, "\n";
        proc_terminate($speaker);
        throw new Exception('enough');
    });
} catch (Exception $e) {
    // That was all.
}
$client = new RedisCluster(null, array_slice($argv, 1), 10, 10);
flush_all($client);
echo 'left ', counted($client), ' ', var_export($client->get('key:1'), true) === 'false' ? 'None' : 'something', "\n";
