using Keelson.Chaos.Checking;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Servers;
using Keelson.Chaos.Targets;

namespace Keelson.Chaos;

/// <summary>Runs clients and faults against a target, and checks the history however the run ends.</summary>
internal sealed class ChaosRun(ITarget target, ChaosOptions options, RunRecord run)
{
    /// <summary>A server that syncs late loses nothing if a cut comes just after a sync.</summary>
    private const int PowerCutsPerRound = 3;

    /// <summary>Each client adds its number to the seed, so the seeds of two stretches are far apart.</summary>
    private const int SeedsPerStretch = 1000;

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WithoutFaults = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ElectionMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(10);

    private readonly RunClock _clock = new(Console.WriteLine);
    private readonly Random _random = new(options.Seed);
    private readonly List<FaultRecord> _faults = [];
    private readonly List<LeaderSample> _leaders = [];
    private readonly ChaosTotals _totals = new();
    private readonly DurabilityChecker _durability = new();

    /// <summary>A round has each fault once at each aim, in an order that the seed determines.</summary>
    private (FaultRecipe Recipe, Aim Aim)[] _round = [];
    private int _survived;
    private long _checkedCalls;
    private volatile bool _isWhole = true;
    private volatile LeaderSample? _leader;

    private bool IsTimed => options.Duration > TimeSpan.Zero;

    /// <summary>An attached member may tell its role only among all its metrics, which are costly.</summary>
    private TimeSpan LeaderInterval => TimeSpan.FromSeconds(target is LaunchedStore ? 0.25 : 1.5);

    /// <summary>What is left of a run that is limited by time, or has no faults.</summary>
    private TimeSpan TimeLeft => (IsTimed ? options.Duration : WithoutFaults) - _clock.Now;

    private bool IsOver =>
        IsTimed || _round.Length == 0 ? TimeLeft <= TimeSpan.Zero : _faults.Count == options.Rounds * _round.Length;

    public async Task RunAsync(CancellationToken stopping)
    {
        PlanRound();
        await run.TryAsync(RunStretchesAsync, stopping);
        if (_totals.IsEmpty)
        {
            return;
        }

        if (_round.Length > 0)
        {
            _totals.Findings.Cover(Guarantee.Converges, null, (_survived, 1, _survived == 1 ? "fault" : "faults"));
        }

        if (target is not AttachedApi)
        {
            _durability.Conclude(_totals.Findings);
        }

        run.Add(_totals.ToRecord(target.Name, _leaders));
        if (_totals.Findings.Shortfall is { } shortfall && !stopping.IsCancellationRequested)
        {
            throw new InvalidOperationException($"{target.Name}: {shortfall}");
        }

        async Task RunStretchesAsync()
        {
            for (int number = 0; await RunStretchAsync(new Stretch(number, IsCalm), stopping); number++)
            {
                _clock.Log($"{_checkedCalls:N0} calls are checked; violations: {_totals.Findings.Anomalies.Count}");
            }
        }
    }

    private bool IsCalm() => _isWhole && (_leader is not { } last || _clock.Now - last.At > 2 * Rest);

    private void PlanRound()
    {
        _round =
        [
            .. from recipe in target.ListFaults(options, _clock)
               from aim in target.Members.Count > 1 ? options.Aims : [Aim.Leader]
               where aim != Aim.Majority || recipe.MayOverlap
               from repetition in Enumerable.Range(0, recipe.CutsPower && aim == Aim.Majority ? PowerCutsPerRound : 1)
               select (recipe, aim),
        ];
        if (_round.Length == 0)
        {
            run.Note($"{target.Name} gets no faults, so the guarantees are checked only in calm.");
        }
    }

    /// <summary>Returns whether another stretch must follow.</summary>
    private async Task<bool> RunStretchAsync(Stretch stretch, CancellationToken stopping)
    {
        using var calling = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var watching = new CancellationTokenSource();
        ChaosOptions seeded = options with { Seed = options.Seed + (SeedsPerStretch * stretch.Number) };
        IChaosWorkload workload = target.CreateWorkload(seeded, _clock, stretch);
        (Task calls, Task watches) = await workload.StartAsync(calling.Token, watching.Token);
        Task following = FollowAsync(workload, watching.Token);
        bool goesOn = false;
        await run.TryAsync(DriveAsync, stopping);
        await calling.CancelAsync();
        await watching.CancelAsync();
        await Task.WhenAll(calls, watches, following);

        _clock.Log($"checking {workload.CallCount:N0} calls");
        Findings findings = workload.Check();
        _durability.Check(findings);
        _totals.Add(findings, _faults);
        _checkedCalls += workload.CallCount;
        return goesOn && !stopping.IsCancellationRequested;

        async Task DriveAsync()
        {
            try
            {
                await CauseFaultsAsync(workload, stopping);
                await WaitUntilWholeAsync(stopping);
                await calling.CancelAsync();
                await calls;
                await workload.WaitForFinalWriteAsync(stopping);
                goesOn = !IsOver;
                if (!goesOn)
                {
                    await target.ExamineAsync();
                }
            }
            catch (Exception failure) when (failure is MemberEndedException or TimeoutException)
            {
                string after = _faults.Count > _survived ? $" after {_faults[^1].Kind}" : "";
                _totals.Findings.Anomalies.Add(new(
                    Guarantee.Converges, _clock.Now, $"a member did not recover{after}", failure.Message.Split('\n')));
            }
        }
    }

    /// <summary>Returns when the run is over, or the stretch is full.</summary>
    private async Task CauseFaultsAsync(IChaosWorkload workload, CancellationToken stopping)
    {
        await Task.Delay(2 * Rest, stopping);
        for (bool isFull = false; !isFull && !IsOver; isFull = workload.CallCount >= options.CallsPerStretch)
        {
            if (_round.Length == 0)
            {
                await Task.Delay(Rest / 10, stopping);
                continue;
            }

            int done = _faults.Count;
            if (done % _round.Length == 0)
            {
                _random.Shuffle(_round);
            }

            (FaultRecipe recipe, Aim aim) = _round[done % _round.Length];
            string number = IsTimed ? $"{done + 1}" : $"{done + 1} of {options.Rounds * _round.Length}";
            await StrikeAsync(recipe, aim, number, stopping);
        }
    }

    private async Task StrikeAsync(FaultRecipe recipe, Aim aim, string number, CancellationToken stopping)
    {
        // A timed run also hits members that are still recovering, but never those of somebody else.
        var random = new Random(_random.Next());
        bool isHasty = IsTimed && recipe.MayOverlap && target is LaunchedStore;
        if (!isHasty)
        {
            await WaitUntilWholeAsync(stopping);
        }

        _isWhole = false;
        await recipe.PrepareAsync();
        int? leader = aim == Aim.Majority ? null : await AwaitLeaderAsync(stopping);
        Strike strike = Choose(aim, leader, random);
        if (recipe.CutsPower && aim == Aim.Majority)
        {
            strike = strike with { Members = [.. Enumerable.Range(0, target.Members.Count)] };
        }

        stopping.ThrowIfCancellationRequested();
        string role = leader is not null || aim == Aim.Majority ? $"{aim}".ToLowerInvariant() : "member";
        var fault = new FaultRecord(
            recipe.Name, role, [.. strike.Members.Select(at => target.Members[at])], _clock.Now.TotalSeconds);
        _faults.Add(fault);
        _clock.Log($"fault {number}: {fault.Kind} at the {role} {string.Join(", ", fault.Members)}");
        fault.Remark = await recipe.RunAsync(strike, stopping);
        fault.To = _clock.Now.TotalSeconds;
        if (recipe.CutsPower && strike.Members.Length == target.Members.Count)
        {
            _durability.AddCut(_clock.Now);
        }

        if (fault.Remark.Length > 0)
        {
            _clock.Log($"  {fault.Remark}");
        }

        if (!isHasty)
        {
            await WaitUntilWholeAsync(stopping);
        }

        await Task.Delay(isHasty ? 3 * random.NextDouble() * Rest : Rest, stopping);
        fault.Until = _clock.Now.TotalSeconds;
    }

    /// <summary>Null if the server has no roles, or the leader is not among the endpoints.</summary>
    private async Task<int?> AwaitLeaderAsync(CancellationToken stopping)
    {
        TimeSpan end = _clock.Now + (_leaders.Count > 0 ? ElectionMax : TimeSpan.Zero);
        int? leader;
        while ((leader = await target.FindLeaderAsync()) is null && _clock.Now < end)
        {
            await Task.Delay(LeaderInterval, stopping);
        }

        return leader;
    }

    private Strike Choose(Aim aim, int? leader, Random random)
    {
        int[] order = [.. Enumerable.Range(0, target.Members.Count)];
        random.Shuffle(order);
        order = [.. order.OrderBy(member => (member == leader) != (aim == Aim.Leader))];
        int count = aim == Aim.Majority ? random.Next((order.Length / 2) + 1, order.Length + 1) : 1;
        TimeSpan length = options.FaultLength * (IsTimed ? random.NextDouble() : 1);
        return new Strike(order[..count], order[count % order.Length], length, random);
    }

    private async Task WaitUntilWholeAsync(CancellationToken stopping)
    {
        foreach ((int member, string name) in target.Members.Index())
        {
            await Polling.UntilAsync($"{name} serves", _ => target.ServesAsync(member), options.Patience, stopping);
        }

        _survived = _faults.Count;
        _isWhole = true;
    }

    /// <summary>Notes who leads, and shows that the run is alive.</summary>
    private async Task FollowAsync(IChaosWorkload workload, CancellationToken stopping)
    {
        for (TimeSpan next = _clock.Now + ProgressInterval; await Polling.SleepAsync(LeaderInterval, stopping);)
        {
            TimeSpan now = _clock.Now;
            string leader = await target.FindLeaderAsync() is { } at ? target.Members[at] : "";
            if (leader != (_leader?.Master ?? ""))
            {
                _leaders.Add(_leader = new LeaderSample("store", leader, now));
            }

            if (now > next)
            {
                next += ProgressInterval;
                _clock.Log($"{_checkedCalls + workload.CallCount:N0} calls to {target.Name}");
            }
        }
    }
}
