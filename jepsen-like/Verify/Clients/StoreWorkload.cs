using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>All clients of a store.</summary>
internal sealed class StoreWorkload : IChaosWorkload
{
    private const int Roamers = 4;
    private const int LeaseHolders = 4;
    private const int RevisionsAround = 100;
    private const int RevisionsKept = 200;

    private static readonly TimeSpan CallDelay = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CompactionInterval = TimeSpan.FromSeconds(2);

    private readonly ChaosOptions _options;
    private readonly Stretch _stretch;
    private readonly IReadOnlyList<MemberCalls> _members;
    private readonly Findings _findings = new();

    /// <summary>The calls that the model replays. Leases and locks have checks, and a recorder, of their own.</summary>
    private readonly Recorder _recorder;
    private readonly Recorder _leaseRecorder;

    /// <summary>One for each member, which it never leaves: every member must deliver all changes in the end.</summary>
    private readonly Watcher[] _observers;
    private readonly Watcher[] _roamers;
    private readonly LeaseHolder[] _holders;
    private readonly LockTakers? _locks;
    private Task _holding = Task.CompletedTask;
    private long _first;
    private long _compacted;
    private bool _mayBeCompacted = true;
    private int _probes;

    public StoreWorkload(
        ChaosOptions options, IReadOnlyList<MemberCalls> members, OwnLeases leases, RunClock clock, Stretch stretch)
    {
        (_options, _members, _stretch, _recorder, _leaseRecorder) = (options, members, stretch, new(clock), new(clock));
        _observers = [.. members.Select(_ => new Watcher(clock, stretch))];
        _roamers = [.. Enumerable.Range(0, Roamers).Select(_ => new Watcher(clock, stretch))];
        _holders =
        [
            .. Enumerable.Range(options.Seed, options.IsSubset ? 0 : LeaseHolders)
                .Select(seed => new LeaseHolder(members, _leaseRecorder, leases, stretch.IsCalm, seed)),
        ];
        _locks = options.IsSubset ? null : new LockTakers(members, _leaseRecorder, leases, clock);
    }

    public int CallCount => _recorder.Calls.Count;

    private Operation.Range Contended => new(_stretch.FirstKey, _stretch.AfterLastKey);

    private long Seen => _observers.Max(static observer => observer.Seen);

    public async Task<(Task Calls, Task Watches)> StartAsync(CancellationToken calling, CancellationToken watching)
    {
        _first = (await RetryAsync(_members[0], () => Contended, calling)).Revision;
        Task observing = Task.WhenAll(_observers.Zip(_members, (each, at) => each.ObserveAsync(at, _first, watching)));
        _holding = Task.WhenAll(_holders.Select(holder => holder.RunAsync(calling, watching)));
        Task calls = Task.WhenAll(
        [
            .. Enumerable.Range(0, _options.Clients).Select(number => CallAsync(number, calling)),
            .. _members.Select(member => ProbeAsync(member, calling)),
            .. _roamers.Select((each, number) =>
                each.RoamAsync(_members, ChooseStart, new Random(_options.Seed + number), calling)),
            _locks?.RunAsync(calling) ?? Task.CompletedTask,
            CompactAsync(calling),
        ]);
        return (calls, Task.WhenAll(observing, _holding));
    }

    public async Task WaitForFinalWriteAsync(CancellationToken stopping)
    {
        Call last = await RetryAsync(_members[0], NextProbe, stopping);
        foreach (MemberCalls member in _members)
        {
            await RetryAsync(member, () => Contended, stopping);
        }

        bool IsBehind(Watcher observer) => observer.Seen < last.Revision && observer.Refusal is null;
        using var patience = new CancellationTokenSource(_options.Patience);
        while (!patience.IsCancellationRequested && (_observers.Any(IsBehind) || !_holding.IsCompleted))
        {
            await Task.Delay(CallDelay, stopping);
        }

        _findings.Anomalies.AddRange(_holders.Select(static holder => holder.Overdue).OfType<Anomaly>());
        _findings.Anomalies.AddRange(_observers.Zip(_members).Where(pair => IsBehind(pair.First)).Select(pair =>
            Anomaly.Of(
                Guarantee.WatchCompleteness,
                $"a watch did not deliver a write within {_options.Patience.TotalSeconds} s",
                last,
                $"the watch of all keys at {pair.Second.Name} stands at revision {pair.First.Seen}")));
        _mayBeCompacted = !(await _recorder.CallAsync(_members[0], Contended with { Revision = _first })).Succeeded;
    }

    public Findings Check()
    {
        RecordedWatch[] watches = [.. _observers.Concat(_roamers).SelectMany(static each => each.Watches)];
        var checker = new StoreChecker(_recorder.Calls, watches, _first, _options.IsSubset);
        checker.Check(_findings, _options.IsOnlyCompactor);
        string? refusal = _observers.Select(static each => each.Refusal).OfType<string>().FirstOrDefault();
        new WatchChecker(checker, watches, _mayBeCompacted) { Options = _options, Stretch = _stretch }
            .Check(_findings, refusal, _roamers.Sum(static each => each.ProgressRequests));
        if (_locks is not null)
        {
            _findings.Anomalies.AddRange(_holders.SelectMany(static holder => holder.Anomalies));
            int renewals =
                _leaseRecorder.Calls.Count(static call => call.Succeeded && call.Request is Operation.LeaseKeepAlive);
            _findings.Cover(
                Guarantee.Leases,
                StoreChecker.FindRefusal(_leaseRecorder.Calls),
                (_holders.Sum(static holder => holder.Expiries), LeaseHolders, "expiries"),
                (renewals, LeaseHolders, "renewals"));
            _locks.Check(_findings);
        }

        _findings.Calls.AddRange(_recorder.Calls.Select(static call => new CallSpan(
            call.Server!, new(call.Invoked), new(call.EndedAt), call.Succeeded && RevisionOrder.IsKnownChange(call),
            call.Error)));
        return _findings;
    }

    /// <summary>A past, current or future revision, or the oldest one that a compaction has left.</summary>
    private long ChooseStart(Random random) => Math.Max(
        _first + 1,
        random.Next(4) == 0 && _options.MayCompact
            ? Volatile.Read(ref _compacted)
            : Seen + random.Next(-RevisionsAround, RevisionsAround));

    private Operation NextProbe()
    {
        string value = $"{_stretch.Prefix}probe/{Interlocked.Increment(ref _probes)}";
        return _options.IsSubset ? Traffic.Create(value, value) : new Operation.Put($"{_stretch.Prefix}probe", value);
    }

    private async Task<Call> RetryAsync(MemberCalls member, Func<Operation> next, CancellationToken stopping)
    {
        Call last = null!;
        await Polling.UntilAsync($"{member.Name} answers", TryAsync, _options.Patience, stopping);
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
        var traffic = new Traffic(number, _options.Seed + number, _first, _stretch);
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
            if (Seen - RevisionsKept is var revision && revision > _first)
            {
                await _recorder.CallAsync(_members[round % _members.Count], new Operation.Compact(revision));
                Volatile.Write(ref _compacted, revision);
            }
        }
    }
}
