/*
 * Leader leases and replica leases on top of Raft, for the Spin model checker. Run ./check.
 *
 * Protocol
 *   Promise        A voter that answers RENEW in term T helps no later term to commit for D on its clock. A restarted
 *                  voter helps no term to commit for D. Elections ignore promises.
 *   Leader lease   The promises of a quorum give the leader a lease of 0.9 D, counted from the sending of RENEW.
 *   Replica lease  A leader whose lease has R left commits nothing for R that the holder has not acknowledged. The
 *                  holder's lease lasts 0.9 R, counted from its request, and is usable once it has the grant's index.
 *
 * Property
 *   Every entry writes one register. Acknowledged writes and the results of reads are committed entries, so the
 *   register is linearizable if a leased read waits for all entries that any leader had committed at its arrival.
 *   The model asserts this. Arrival and lease check are one step: an earlier arrival requires fewer entries, and a
 *   later execution returns more. Applying entries and reads by ReadIndex are not modeled.
 *
 * Bounds
 *   Three voters, TERMS terms, RESTARTS restarts, and WRITES entries besides the first entry of each term. Initially
 *   replica 0 leads term 1, and its first entry is committed everywhere. Time, renewals, grants and reads are
 *   unbounded. A promise lasts D / FAST ticks, rounded up, so D sets the resolution of time.
 *
 * Abstractions
 *   Clocks     In each tick every clock advances by SLOW or by FAST, so two rates have a ratio of at least SLOW / FAST.
 *              The drift margin is the same ratio. A deadline is stored as the time left on its owner's clock.
 *              Without FREE_CLOCKS, only the worst case is searched: every obligation ages by FAST and every lease
 *              by SLOW, even on the same replica.
 *   Pauses     No step is ever forced, so a replica can pause between any two steps while all clocks run.
 *   Crashes    A crash and its restart are one step; the downtime is a pause. The term and the log are durable.
 *   Elections  An election is one step of the candidate and one voter. The third replica does not learn of it.
 *   Entries    A follower copies one entry at a time from a leader, which may be deposed. A follower that withholds
 *              an acknowledgement sends it when the leader repeats the request.
 *   Messages   RENEW, REQUEST and GRANT can be delayed, lost or repeated; a newer message replaces the older one.
 *              Acknowledgements and answers to RENEW arrive at once, but the leader acts on them at any later time
 *              or never, which has the effect of delay and loss. A reply is always matched with its own request.
 *   Step-down  A leader keeps its lease when it steps down. This covers an implementation that drops it late.
 *   Holders    One replica, chosen at the start, requests leases. Further holders would only delay commits.
 *   Membership is fixed.
 *
 * Flags
 *   REPLICA_LEASES  adds replica leases to the leader lease.
 *   FREE_CLOCKS     chooses the rate of each clock in each tick.
 *   REACH_*=T       fails at a read under a lease of term T, to show that such a read is reachable.
 *   BUG_*           plants a bug that must cause a stale read.
 */

#ifndef TERMS
#define TERMS 2
#endif
#ifndef WRITES
#define WRITES 1
#endif
#ifndef RESTARTS
#define RESTARTS 1
#endif
#ifndef D
#define D 20
#endif
#ifndef SLOW
#define SLOW 9
#define FAST 10
#endif

#define N 3
#define ENTRIES (TERMS + WRITES)
#define MIN(a, b) ((a) < (b) -> (a) : (b))
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MINUS(a, b) ((a) > (b) -> (a) - (b) : 0)
#define MARGIN(time) ((time) * SLOW / FAST)

typedef Replica {
    /* Durable state. */
    byte term;
    byte last;                /* index of the last entry */
    byte log[ENTRIES + 1];    /* term of each entry, from index 1; 0 beyond the last */

    /* State of a voter. */
    byte promise;             /* time left */
    byte promiseTerm;         /* 0 after a restart, which binds the voter in every term */

    /* State of a leader. The indexes are 0 until they reach an entry of the leader's own term. */
    bool leads;
    byte acked[N];            /* highest index that each follower has acknowledged */
    byte released;            /* highest acknowledgement released to the commit logic */
    byte commit;
    byte leaseTerm;           /* the term in which the replica was elected */
    byte renewal;             /* time left of the lease that the RENEW in flight would give */
    byte lease;               /* time left */
    byte holderLease;         /* time left for which commits wait for the holder */
};

typedef Grant {
    byte left;                /* time left on the holder's clock */
    byte index;
    byte indexTerm;
};

Replica r[N];
byte terms = 1;
byte writes, restarts;

byte holder = N;              /* the replica that requests leases; N for none */
byte request;                 /* time left until the holder abandons its latest REQUEST */
Grant sent;                   /* the GRANT in flight */
Grant held;                   /* the holder's lease */

/* The observer's state, which no replica reads. */
byte committed = 1;           /* highest index that any leader has committed */
byte committedTerm = 1;       /* term of that entry */
bool staleRead, lostEntry, witness;

hidden byte i, k;             /* scratch variables within one step */

#define me r[self]
#define LAST_TERM(n) r[n].log[r[n].last]
#define BOUND(n, t) (r[n].promise > 0 && r[n].promiseTerm < (t))

/* By Raft's log matching property, a log that has the last committed entry has all committed entries. */
#define HAS_COMMITTED(n) (r[n].log[committed] == committedTerm)

/* The rules of the protocol, each with the bug that breaks it. */

#ifdef BUG_LEADER_IGNORES_PROMISE
#define LEADER_WITHHOLDS false
#else
#define LEADER_WITHHOLDS BOUND(self, me.term)
#endif

#ifdef BUG_FOLLOWER_IGNORES_PROMISE
#define FOLLOWER_WITHHOLDS(f) false
#else
#define FOLLOWER_WITHHOLDS(f) BOUND(f, me.term)
#endif

#ifdef BUG_RESTART_FORGETS_PROMISE
#define RESTART_PROMISE 0
#else
#define RESTART_PROMISE D
#endif

/* The persisted term is not enough: the voter may have voted in a later term since it made its promise. */
#ifdef BUG_RESTART_PROMISES_OWN_TERM
#define RESTART_PROMISE_TERM me.term
#else
#define RESTART_PROMISE_TERM 0
#endif

/* The leader's own promise needs the same term check as any other voter's. */
#ifdef BUG_RENEWAL_AFTER_STEP_DOWN
#define MAY_RENEW (me.commit > 0)
#else
#define MAY_RENEW (me.commit > 0 && me.leads)
#endif

#ifdef BUG_NO_LEASE_MARGIN
#define LEASE_TIME D
#else
#define LEASE_TIME MARGIN(D)
#endif

#ifdef BUG_CHECK_BEFORE_ARRIVAL
bool checked[N];
#define LEASE_VALID checked[self]
#else
#define LEASE_VALID (me.lease > 0)
#endif

#ifdef BUG_COMMIT_IGNORES_HOLDER
#define RELEASABLE(f) me.acked[f]
#else
#define RELEASABLE(f) (me.holderLease > 0 -> MIN(me.acked[f], me.acked[holder]) : me.acked[f])
#endif

#ifdef BUG_GRANT_OUTLASTS_LEASE
#define HOLDER_TIME D
#else
#define HOLDER_TIME me.lease
#endif

#ifdef BUG_NO_GRANT_MARGIN
#define GRANT_TIME HOLDER_TIME
#else
#define GRANT_TIME MARGIN(HOLDER_TIME)
#endif

#ifdef BUG_GRANT_OF_COMMIT_INDEX
#define GRANT_INDEX me.commit
#else
#define GRANT_INDEX me.released
#endif

#ifdef BUG_READ_BEFORE_GRANT_INDEX
#define GRANT_USABLE (held.left > 0)
#else
#define GRANT_USABLE (held.left > 0 && me.log[held.index] == held.indexTerm)
#endif

/* Raft */

/* Resets state that can no longer be read, so that equivalent states are stored once. */
inline normalize(n) {
    if
    :: r[n].promise == 0 -> r[n].promiseTerm = 0
    :: else
    fi;
#ifndef BUG_RENEWAL_AFTER_STEP_DOWN
    if
    :: !r[n].leads && r[n].lease == 0 && r[n].renewal == 0 -> r[n].released = 0; r[n].commit = 0; r[n].leaseTerm = 0
    :: else
    fi
#endif
}

/* Withheld acknowledgements are discarded with the holder's registration, never released. */
inline stepDown(n) {
    r[n].leads = false;
    r[n].acked[0] = 0; r[n].acked[1] = 0; r[n].acked[2] = 0;
    r[n].holderLease = 0;
    normalize(n)
}

inline dropLease() {
    me.released = 0; me.commit = 0; me.leaseTerm = 0; me.renewal = 0; me.lease = 0
}

inline append() {
    me.last++;
    me.log[me.last] = me.term
}

#define VOTES(v) \
    (LAST_TERM(self) > LAST_TERM(v) || LAST_TERM(self) == LAST_TERM(v) && me.last >= r[v].last)

inline elect(v) {
    terms < TERMS && VOTES(v) ->
    terms++;
    r[v].term = terms;
    stepDown(v);
    me.term = terms;
    stepDown(self);
    dropLease();
    me.leads = true;
    me.leaseTerm = terms;
    append()
}

/* AppendEntries: the follower takes the first entry that it lacks, and acknowledges it unless it is bound. */
inline replicate(f) {
    me.leads && r[f].term <= me.term && me.acked[f] < me.last ->
    r[f].term = me.term;
    stepDown(f);
    i = 1;
    do
    :: i < me.last && r[f].log[i] == me.log[i] -> i++
    :: else -> break
    od;
    do
    :: r[f].last >= i -> LAST_TERM(f) = 0; r[f].last--
    :: else -> break
    od;
    r[f].last = i;
    r[f].log[i] = me.log[i];
    if
    :: me.log[i] == me.term && !FOLLOWER_WITHHOLDS(f) -> me.acked[f] = i
    :: else
    fi
}

/* The leader and one follower are a quorum. */
inline release(f) {
    me.leads && !LEADER_WITHHOLDS && RELEASABLE(f) > me.released ->
    me.released = RELEASABLE(f)
}

inline advanceCommit() {
    me.leads && me.released > me.commit ->
    me.commit = me.released;
    if
    :: me.commit >= committed ->
        lostEntry = !HAS_COMMITTED(self);
        assert(!lostEntry);
        committed = me.commit;
        committedTerm = me.term
    :: else
    fi
}

inline clear(grant) {
    grant.left = 0; grant.index = 0; grant.indexTerm = 0
}

inline restart() {
    restarts < RESTARTS ->
    restarts++;
    dropLease();
    stepDown(self);
    me.promise = RESTART_PROMISE;
    me.promiseTerm = RESTART_PROMISE_TERM;
    if
    :: self == holder -> request = 0; clear(sent); clear(held)
    :: else
    fi
}

/* Leader lease */

/* A voter keeps only its latest promise. RENEW follows a commit in its term, so all earlier leases have expired. */
inline makePromise(n) {
    r[n].promise = D;
    r[n].promiseTerm = me.leaseTerm
}

inline sendRenew() {
    MAY_RENEW ->
    me.renewal = LEASE_TIME;
    makePromise(self)
}

inline answerRenew(v) {
    me.renewal > 0 && r[v].term == me.leaseTerm ->
    makePromise(v);
    me.lease = me.renewal
}

/* The read index is the commit index. */
inline readAtLeader() {
    LEASE_VALID && me.commit > 0 ->
    staleRead = (me.commit < committed);
    assert(!staleRead);
#ifdef REACH_LEADER_READ
    /* Replica 0 leads term 1, loses the lead in term 2, and is re-elected in term 3. */
    witness = (me.leaseTerm == REACH_LEADER_READ && (me.leaseTerm == 2) == (self != 0));
    assert(!witness)
#endif
}

/* Replica lease */

/* A request is abandoned when it is older than the longest grant. */
#define REQUEST_TIME MARGIN(MARGIN(D))
#define REQUEST_AGE (REQUEST_TIME - request)

/* The holder counts from its request, so the age of the request is deducted. */
inline sendGrant() {
    self != holder && me.lease > 0 && request > 0 && GRANT_TIME > REQUEST_AGE ->
    me.holderLease = (me.leads -> MAX(me.holderLease, HOLDER_TIME) : 0);
    sent.left = GRANT_TIME - REQUEST_AGE;
    sent.index = GRANT_INDEX;
    sent.indexTerm = me.leaseTerm
}

inline receiveGrant() {
    self == holder && sent.left > 0 ->
    held.left = sent.left; held.index = sent.index; held.indexTerm = sent.indexTerm
}

/* The read waits until the entries that are now in the log have been applied. */
inline readAtHolder() {
    self == holder && GRANT_USABLE ->
    staleRead = !HAS_COMMITTED(self);
    assert(!staleRead);
#ifdef REACH_FOLLOWER_READ
    /* The read follows a write that was committed after the grant. */
    witness = (!me.leads && held.indexTerm == REACH_FOLLOWER_READ && committed > held.index);
    assert(!witness)
#endif
}

/* Time */

inline age(grant, time) {
    if
    :: grant.left > time -> grant.left = grant.left - time
    :: else -> clear(grant)
    fi
}

/* Obligations (promises, and waiting for the holder) age by dutyTime, and leases by leaseTime. */
inline advanceClock(n, dutyTime, leaseTime) {
    r[n].promise = MINUS(r[n].promise, dutyTime);
    r[n].holderLease = MINUS(r[n].holderLease, dutyTime);
    r[n].renewal = MINUS(r[n].renewal, leaseTime);
    r[n].lease = MINUS(r[n].lease, leaseTime);
    normalize(n);
    if
    :: n == holder -> request = MINUS(request, leaseTime); age(sent, leaseTime); age(held, leaseTime)
    :: else
    fi
}

#ifdef FREE_CLOCKS
/* Bit n of "fast" is set if the clock of replica n runs fast in this tick. */
proctype clocks() {
    byte fast;
    do
    :: atomic {
        select (fast : 0 .. 7);
        d_step {
            for (i : 0 .. N - 1) {
                k = ((fast >> i) & 1 -> FAST : SLOW);
                advanceClock(i, k, k)
            }
            fast = 0
        }
    }
    od
}
#else
proctype clocks() {
    do
    :: d_step {
        for (i : 0 .. N - 1) {
            advanceClock(i, FAST, SLOW)
        }
        skip
    }
    od
}
#endif

proctype replica(byte self, one, other) {
    do
    :: d_step { readAtLeader() }
#ifdef REPLICA_LEASES
    :: d_step { readAtHolder() }
    :: d_step { self == holder && request < REQUEST_TIME -> request = REQUEST_TIME }
    :: d_step { sendGrant() }
    :: d_step { receiveGrant() }
#endif
#ifdef BUG_CHECK_BEFORE_ARRIVAL
    :: d_step { checked[self] = (me.lease > 0) }
#endif
    :: d_step { sendRenew() }
    :: d_step { answerRenew(one) }
    :: d_step { answerRenew(other) }
    :: d_step { advanceCommit() }
    :: d_step { release(one) }
    :: d_step { release(other) }
    :: d_step { replicate(one) }
    :: d_step { replicate(other) }
    :: d_step { me.leads && writes < WRITES -> writes++; append() }
    :: d_step { elect(one) }
    :: d_step { elect(other) }
    :: d_step { restart() }
    od
}

init {
    atomic {
#ifdef REPLICA_LEASES
        /* Replicas 1 and 2 are symmetric. */
        if
        :: holder = 2
        :: holder = 0
        fi;
#endif
        d_step {
            for (i : 0 .. N - 1) {
                r[i].term = 1; r[i].last = 1; r[i].log[1] = 1
            }
            r[0].leads = true; r[0].leaseTerm = 1; r[0].released = 1; r[0].commit = 1;
            r[0].acked[1] = 1; r[0].acked[2] = 1
        }
        run clocks();
        run replica(0, 1, 2);
        run replica(1, 2, 0);
        run replica(2, 0, 1)
    }
}
