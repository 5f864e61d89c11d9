using System.Collections.Concurrent;
using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>All clients of a store.</summary>
internal sealed class StoreWorkload : IChaosWorkload
{
    private const int Roamers = 4;
    private const int RevokedSeconds = 60;
    private const int LastingSeconds = 3600;
    private const int RevisionsAround = 100;
    private const int RevisionsKept = 200;

    /// <summary>Of so many rounds only the first ones compact, so that some watches have a long way to go.</summary>
    private const int CompactionCycle = 8;
    private const int CompactionsPerCycle = 5;

    private static readonly int[] LeaseSeconds = [2, 2, 3, 4, RevokedSeconds];
    private static readonly TimeSpan CallDelay = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CompactionInterval = TimeSpan.FromSeconds(2);

    private readonly ChaosOptions _options;
    private readonly Stretch _stretch;
    private readonly IReadOnlyList<MemberCalls> _members;
    private readonly OwnLeases _leases;
    private readonly RunClock _clock;
    private readonly Findings _findings = new();

    /// <summary>The moments of the run at which the cluster was seen with a fault or an election.</summary>
    private readonly ConcurrentDictionary<int, bool> _troubled = [];

    /// <summary>The calls that the model replays. Leases and locks have checks, and a recorder, of their own.</summary>
    private readonly Recorder _recorder;
    private readonly Recorder _leaseRecorder;

    /// <summary>One for each member, which it never leaves: every member must deliver all changes in the end.</summary>
    private readonly Observer[] _observers;
    private readonly Roamer[] _roamers;
    private readonly Roamer _edgeWatcher;
    private readonly Roamer _quietWatcher;
    private readonly LeaseHolder[] _holders;
    private readonly LockTakers? _locks;
    private Task _holding = Task.CompletedTask;
    private Task _roaming = Task.CompletedTask;
    private long _first;
    private long _compacted;
    private long _lasting;
    private bool _isCompactedFurther = true;
    private bool _hasSettled;
    private int _probes;

    public StoreWorkload(
        ChaosOptions options, IReadOnlyList<MemberCalls> members, OwnLeases leases, RunClock clock, Stretch stretch)
    {
        (_options, _members, _stretch, _recorder, _leaseRecorder) = (options, members, stretch, new(clock), new(clock));
        (_leases, _clock) = (leases, clock);
        _observers = [.. members.Select(member => new Observer(member, clock, stretch))];
        _roamers = [.. Enumerable.Range(0, Roamers).Select(at => new Roamer(at, options, clock, stretch, ChooseStart))];
        _edgeWatcher = new Roamer(Roamers, options, clock, stretch, ChooseStart);
        _quietWatcher = new Roamer(Roamers + 1, options, clock, stretch, ChooseStart);
        _holders =
        [
            .. (options.IsSubset ? [] : LeaseSeconds).Select((seconds, at) =>
                new LeaseHolder(members, _leaseRecorder, leases, stretch.IsCalm, options.Seed + at)
                {
                    TtlSeconds = seconds,
                    Revokes = seconds == RevokedSeconds,
                    LetsServerChooseIds = at % 2 == 1,
                }),
        ];
        _locks = options.IsSubset ? null : new LockTakers(members, _leaseRecorder, leases, clock);
    }

    public int CallCount => _recorder.Calls.Count;

    private Operation.Range Contended => new(_stretch.FirstKey, _stretch.AfterLastKey);

    private string ProbeKey => $"{_stretch.Prefix}probe";

    private long Seen => _observers.Max(static observer => observer.Seen);

    public async Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching)
    {
        _compacted = _first = (await RetryAsync(_members[0], () => Contended, calling)).Revision;
        _lasting = _options.IsSubset ? 0 : await GrantLastingAsync();
        Task observing = Task.WhenAll(_observers.Select(observer => observer.RunAsync(_first, watching)));
        _roaming = Task.WhenAll(
        [
            .. _roamers.Select(roamer => roamer.RunAsync(_observers, _first, calling, watching)),
            _edgeWatcher.RunAtEdgeAsync(_observers, _first, () => Volatile.Read(ref _compacted), calling, watching),
        ]);
        _holding = Task.WhenAll(_holders.Select(holder => holder.RunAsync(_lasting, calling, watching)));
        Task calls = Task.WhenAll(
        [
            .. Enumerable.Range(0, _options.Clients).Select(number => CallAsync(number, calling)),
            .. _members.Select(member => ProbeAsync(member, calling)),
            _locks?.RunAsync(calling) ?? Task.CompletedTask,
            CompactAsync(calling),
        ]);
        return (calls, Task.WhenAll(observing, _holding, _roaming, RenewLastingAsync(watching)));
    }

    public async Task WaitForFinalWriteAsync(CancellationToken stopping)
    {
        // The last write comes after the end of the last lease, so that watches cover that too.
        await AwaitAsync(() => _holding.IsCompleted, stopping);
        _findings.Anomalies.AddRange(_holders.Select(static holder => holder.Overdue).OfType<Anomaly>());
        foreach (Observer observer in _observers)
        {
            await RequireLeasesAsync(observer.Member, stopping);
            await WatchFromNowAsync(observer, stopping);
            await RequireChangesAsync(observer.Member, stopping);
        }

        Call last = await RetryAsync(_members[0], NextProbe, stopping);
        foreach (MemberCalls member in _members)
        {
            await RetryAsync(member, () => Contended, stopping);
        }

        bool IsBehind(Observer observer) => observer.Seen < last.Revision && observer.History.Refusal is null;
        await AwaitAsync(() => !_observers.Any(IsBehind) && _roaming.IsCompleted, stopping);
        _findings.Anomalies.AddRange(_observers.Where(IsBehind).Select(observer => Anomaly.Of(
            Guarantee.WatchCompleteness,
            $"a watch did not deliver a write within {_options.Patience.TotalSeconds} s",
            last,
            $"the watch of all keys at {observer.Member.Name} stands at revision {observer.Seen}")));

        // A roamer counts only its sleeps, so its patience lasts longer than the clock's.
        await AwaitAsync(() => _roaming.IsCompleted, stopping);
        _hasSettled = _roaming.IsCompleted;
        Call oldest = await _recorder.CallAsync(_members[0], Contended with { Revision = _compacted });
        _isCompactedFurther = !oldest.Succeeded;
    }

    public Findings Check()
    {
        WatchHistory[] observed = [.. _observers.Select(static each => each.History)];
        WatchHistory[] histories =
            [.. observed, .. _roamers.Select(static each => each.History), _edgeWatcher.History, _quietWatcher.History];
        RecordedWatch[] watches = [.. histories.SelectMany(static each => each.Watches)];
        var checker = new StoreChecker(_recorder.Calls, watches, _first, _options.IsSubset);
        checker.Check(_findings, _options.IsOnlyCompactor);
        string? refusal = observed.Select(static each => each.Refusal).OfType<string>().FirstOrDefault();
        var watchChecker = new WatchChecker(checker, watches, _isCompactedFurther ? long.MaxValue : _compacted)
        {
            Options = _options,
            Stretch = _stretch,
            Leases = [.. _holders.SelectMany(static holder => holder.Ended)],
            LockTurns = _locks?.Released ?? [],
        };
        watchChecker.Check(_findings, refusal, _roamers.Sum(static each => each.ProgressRequests));
        _findings.Anomalies.AddRange(histories.SelectMany(static each => each.Anomalies));
        var lasting = new LastingRefusals(WasCalm);
        var inquiries = _leaseRecorder.Calls.Where(static call => call.Request is Operation.LeaseTimeToLive);
        CallKinds.Count(_findings, lasting, [.. _recorder.Calls, .. inquiries]);
        Array.ForEach(histories, history => CallKinds.Count(_findings, lasting, history));
        lasting.Report(_findings);
        if (!_hasSettled)
        {
            _findings.Halt("the run ended before all watches had caught up", Guarantee.WatchCompleteness);
        }

        if (_locks is not null)
        {
            CheckLeases();
            CheckOrderOfLeasedKeys();
            _locks.Check(_findings);
        }

        _findings.Calls.AddRange(_recorder.Calls.Select(SpanOf));
        return _findings;
    }

    private static CallSpan SpanOf(Call call)
    {
        bool hasWritten = call.Succeeded && RevisionOrder.IsKnownChange(call);
        return new(call.Server!, new(call.Invoked), new(call.EndedAt), hasWritten, call.Error)
        {
            Revision = call.Revision,
        };
    }

    /// <summary>The header of a lease's call may be ahead of the keys or behind them, so it proves no order.</summary>
    private static bool HasExactRevision(Call call) => call.Succeeded
        && call.Request is Operation.Range or Operation.Put or Operation.DeleteRange or Operation.Txn;

    private static int MomentOf(TimeSpan time) => (int)(time / (2 * ProbeInterval));

    /// <summary>A fault may begin while a call is under way, so the moments around it count too.</summary>
    private bool WasCalm(TimeSpan time) => !Enumerable.Range(MomentOf(time) - 1, 3).Any(_troubled.ContainsKey);

    private void CheckLeases()
    {
        _findings.Anomalies.AddRange(_holders.SelectMany(static holder => holder.Anomalies).OrderBy(each => each.At));
        Call[] live = [.. _leaseRecorder.Calls.Where(static call => call.Result?.TtlSeconds > 0)];
        _findings.Cover(
            Guarantee.Leases,
            StoreChecker.FindRefusal(_leaseRecorder.Calls),
            [
                .. _holders.GroupBy(static each => each.Revokes ? "revocations" : $"expiries of {each.TtlSeconds} s")
                    .Select(static alike => (alike.Sum(static each => each.Ended.Count), 1, alike.Key)),
                (live.Count(static call => call.Request is Operation.LeaseKeepAlive), 4, "renewals"),
                (live.Count(static call => call.Request is Operation.LeaseTimeToLive), 4, "inquiries"),
            ]);
    }

    /// <summary>The model lacks the keys of leases and locks, but their calls too must agree with real time.</summary>
    private void CheckOrderOfLeasedKeys()
    {
        List<Call> calls = [.. _recorder.Calls.Concat(_leaseRecorder.Calls).Where(HasExactRevision)];
        if (!_findings.Anomalies.Exists(static each => each.Summary == StoreChecker.StaleSummary)
            && RevisionOrder.FindStale(calls) is var (stale, newer))
        {
            _findings.Anomalies.Add(Anomaly.Of(Guarantee.Linearizable, StoreChecker.StaleSummary, newer, stale));
        }
    }

    private async Task AwaitAsync(Func<bool> isDone, CancellationToken stopping)
    {
        using var patience = new CancellationTokenSource(_options.Patience);
        while (!patience.IsCancellationRequested && !isDone())
        {
            await Task.Delay(CallDelay, stopping);
        }
    }

    /// <summary>
    /// Calls of leases that fail count for nothing, so those from before a fault would hide that a member serves none
    /// after it. Only what the store has served before is demanded.
    /// </summary>
    private async Task RequireLeasesAsync(MemberCalls member, CancellationToken stopping)
    {
        if (_lasting == 0)
        {
            return;
        }

        await RequireAsync("grants a lease", () => new Operation.LeaseGrant(_leases.Take(), LeaseSeconds[0]));
        if (_holders.Any(static holder => holder.HasRenewed))
        {
            await RequireAsync("renews a lease", () => new Operation.LeaseKeepAlive(_lasting));
        }

        Task RequireAsync(string what, Func<Operation> next) => Polling.UntilAsync(
            $"{member.Name} {what}",
            async _ => (await member.CallAsync(next(), 5 * Recorder.Timeout)).IsOK,
            _options.Patience,
            stopping);
    }

    /// <summary>
    /// A call that times out contradicts nothing, so a member could leave all transactions or deletions unanswered
    /// after a fault. Only what the store has served before is demanded.
    /// </summary>
    private async Task RequireChangesAsync(MemberCalls member, CancellationToken stopping)
    {
        if (HasServed(static request => request is Operation.DeleteRange))
        {
            await RetryAsync(member, "serves a deletion", () => new Operation.DeleteRange(ProbeKey, ""), stopping);
        }

        if (!HasServed(static request => request is Operation.Txn))
        {
            return;
        }

        Call creation = await RetryAsync(member, "serves a transaction", NextCreation, stopping);

        // Kubernetes deletes only in transactions.
        if (_options.IsSubset && HasServed(static each => each is Operation.Txn { Success: [Operation.DeleteRange] }))
        {
            string key = ((Operation.Txn)creation.Request).Compares[0].Key;
            await RetryAsync(member, "serves a deletion", () => Traffic.DeleteAt(key, creation.Revision), stopping);
        }
    }

    private bool HasServed(Func<Operation, bool> isOfKind) =>
        _recorder.Calls.Any(call => call.Succeeded && isOfKind(call.Request));

    /// <summary>
    /// While others write, "now" may be any of several revisions. Between two writes in a quiet store it is exactly
    /// one. The writes also show that this member still takes them.
    /// </summary>
    private async Task WatchFromNowAsync(Observer observer, CancellationToken stopping)
    {
        var probes = new WatchLog(ProbeKey, $"{ProbeKey}0", Start: 0);
        await _quietWatcher.FollowAsync(observer, probes, await WriteAsync(), WriteAsync, stopping);

        async Task<long> WriteAsync() => (await RetryAsync(observer.Member, NextProbe, stopping)).Revision;
    }

    /// <summary>The lease of contended keys, which must survive every fault; 0 if the store grants none.</summary>
    private async Task<long> GrantLastingAsync()
    {
        var grant = new Operation.LeaseGrant(_leases.Take(), LastingSeconds);
        OperationResult? result = (await _members[0].InsistAsync(grant, 5 * Recorder.Timeout)).Value;
        return result is { TtlSeconds: >= LastingSeconds } or { Error: EtcdError.LeaseExists } ? grant.Id : 0;
    }

    private async Task RenewLastingAsync(CancellationToken stopping)
    {
        for (int round = 0; _lasting != 0 && await Polling.SleepAsync(TimeSpan.FromMinutes(1), stopping); round++)
        {
            await _leaseRecorder.CallAsync(_members[round % _members.Count], new Operation.LeaseKeepAlive(_lasting));
        }
    }

    /// <summary>A past, current or future revision, or one at the edge of the last compaction.</summary>
    private long ChooseStart(Random random) => Math.Max(
        _first + 1,
        random.Next(2) == 0 && _options.MayCompact
            ? Volatile.Read(ref _compacted) - (random.Next(2) * random.Next(4))
            : Seen + random.Next(-RevisionsAround, RevisionsAround));

    private string NextProbeValue() => $"{ProbeKey}/{Interlocked.Increment(ref _probes)}";

    private Operation NextProbe() => _options.IsSubset ? NextCreation() : new Operation.Put(ProbeKey, NextProbeValue());

    private Operation.Txn NextCreation()
    {
        string value = NextProbeValue();
        return Traffic.Create(value, value);
    }

    private Task<Call> RetryAsync(MemberCalls member, Func<Operation> next, CancellationToken stopping) =>
        RetryAsync(member, "answers", next, stopping);

    private async Task<Call> RetryAsync(
        MemberCalls member, string what, Func<Operation> next, CancellationToken stopping)
    {
        Call last = null!;
        await Polling.UntilAsync($"{member.Name} {what}", TryAsync, _options.Patience, stopping);
        return last;

        async Task<bool> TryAsync(CancellationToken timeout)
        {
            last = await _recorder.CallAsync(member, next(), 5 * Recorder.Timeout);
            if (last.Error == Recorder.NoSpace)
            {
                throw new InvalidOperationException(
                    $"{member.Name} has reached its quota: compact and defragment it, and disarm its alarm");
            }

            return last.Outcome != CallOutcome.Refused ? last.Succeeded : throw new InvalidOperationException(
                $"{member.Name} does not serve {last.Request} ({last.Error}): try --profile kubernetes");
        }
    }

    /// <summary>A client with one call at a time, which switches to another member when it gets no response.</summary>
    private async Task CallAsync(int number, CancellationToken stopping)
    {
        var traffic = new Traffic(number, _options.Seed + number, _first, _stretch) { Lease = _lasting };
        for (int home = number; await Polling.SleepAsync(CallDelay, stopping);)
        {
            Operation request = _options.IsSubset ? traffic.NextOfKubernetes() : traffic.Next();
            if ((await _recorder.CallAsync(_members[home % _members.Count], request)).Result is { } result)
            {
                traffic.Learn(request, result);
            }
            else
            {
                home++;
            }
        }
    }

    /// <summary>Writes without waiting for earlier writes, so that no timeout prolongs a measured pause.</summary>
    private async Task ProbeAsync(MemberCalls member, CancellationToken stopping)
    {
        List<Task> open = [];
        while (await Polling.SleepAsync(ProbeInterval, stopping))
        {
            if (!_stretch.IsCalm())
            {
                _troubled[MomentOf(_clock.Now)] = true;
            }

            open.RemoveAll(static call => call.IsCompletedSuccessfully);
            open.Add(_recorder.CallAsync(member, NextProbe()));
        }

        await Task.WhenAll(open);
    }

    /// <summary>Compacts only revisions that an observer has seen.</summary>
    private async Task CompactAsync(CancellationToken stopping)
    {
        for (int round = 0; _options.MayCompact && await Polling.SleepAsync(CompactionInterval, stopping); round++)
        {
            // A slow store keeps fewer revisions, or a short run would never compact it.
            long seen = Seen;
            long revision = seen - Math.Min(RevisionsKept, (seen - _first) / 2);

            // A compaction drops deleted keys, and must still keep the event of a deletion at its own revision.
            long deletion = _observers.Max(observer => observer.FindDeletion(revision));
            if (round % 2 == 0 && deletion > _compacted)
            {
                revision = deletion;
            }

            if (round % CompactionCycle < CompactionsPerCycle && revision > _first)
            {
                MemberCalls reader = _members[(round + 1) % _members.Count];
                await CompactAtAsync(revision, _members[round % _members.Count], reader);
            }
        }
    }

    private async Task CompactAtAsync(long revision, MemberCalls member, MemberCalls reader)
    {
        await _recorder.CallAsync(member, new Operation.Compact(revision));
        Volatile.Write(ref _compacted, revision);
        Call kept = await _recorder.CallAsync(reader, Contended with { Revision = revision });
        await _recorder.CallAsync(reader, Contended with { Revision = revision - 1 });
        if (kept.Result?.Error == EtcdError.Compacted)
        {
            // Somebody else may have compacted further. If so, the store must refuse this one too.
            await _recorder.CallAsync(member, new Operation.Compact(revision + 1));
            Volatile.Write(ref _compacted, revision + 1);
        }
    }
}
