using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Collections;
using Keelson.Store.Indexes.Layout;
using Keelson.Workshop;

namespace Keelson.Simulation.Indexes;

/// <summary>
/// Programs of several editions use the real collections on one store. Meanwhile leases end, the store is compacted and
/// restored, watches break, programs are killed, and indexes are dropped. All that they see must fit the model.
/// </summary>
internal sealed class IndexRun(ulong seed, IndexFault fault = IndexFault.None)
{
    private const int Rounds = 4;
    private const int CallsPerRound = 8;
    private const int CallersPerProgram = 2;

    /// <summary>More than a query corrects in memory.</summary>
    private const int ImportedItems = 280;

    private static readonly string[] IndexNames = ["group", "number", "tag"];

    private readonly SeededRandom _random = new(seed);
    private readonly TraceHash _trace = new();
    private readonly List<(IPartProgram Program, ProgramLink Link)> _programs = [];
    private readonly List<string> _steps = [];
    private TimeProvider _time = null!;
    private (int All, int Answered) _calls;
    private int _requests;
    private int _boots;
    private long _lease;
    private bool _isDisturbed;

    public IndexFault Fault => fault;

    public TimeProvider Time => _time;

    public StoreTimeline Timeline { get; } = new();

    public List<SimulatedWatch> Watches { get; } = [];

    public PartJournal Journal => field ??= new(() => new(Timeline.Revision)) { IsSimulated = true };

    /// <summary>etcd uses the revisions of the lost writes again, and Keelson does not.</summary>
    private bool ReusesRevisions => seed % 2 == 0;

    private PartDraws Draws => field ??= new(_random.Below(int.MaxValue), names: 4 + _random.Below(16));

    /// <summary>Runs a scenario instead of a seed's programs and faults.</summary>
    public static void Play(Func<IndexRun, Task> scenario) =>
        VirtualThread.Run(time => scenario(new IndexRun(seed: 1) { _time = time }));

    public SeedReport Run()
    {
        string? violation = null;
        VirtualThread.Run(async time => violation = await VirtualThread.CatchAsync(RunAsync(time)) switch
        {
            ModelViolationException found => found.Message,
            var other => other?.ToString(),
        });
        return new SeedReport(seed, $"a restore {(ReusesRevisions ? "reuses" : "skips")} revisions; checked {Journal}")
        {
            Violation = violation,
            Journal = string.Join('\n', _steps),
            TraceHash = _trace.Value,
            Events = _requests,
            Calls = _calls,
            Boots = _boots,
            ExpiredLeases = (int)_lease - 1,
            VirtualMicroseconds = (long)_time.GetElapsedTime(0).TotalMicroseconds,
        };
    }

    /// <summary>Now and then a message takes so long that whole calls of others come in between.</summary>
    /// <returns>False if it is lost.</returns>
    public async Task<bool> TravelAsync()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Below(_random.Below(16) == 0 ? 200 : 4)), _time);
        return !_isDisturbed || _random.Below(400) > 0;
    }

    /// <summary>The programs go on running, but no call may be under way.</summary>
    public void Restore(long revision, bool reusesRevisions)
    {
        long reached = Timeline.Revision + Timeline.Jump;
        Timeline.Restore(revision);
        Timeline.Jump = reusesRevisions ? 0 : reached - Timeline.Revision + 1;
        if (fault != IndexFault.MemoryOutlivesRestore)
        {
            Watches.ForEach(static watch => watch.Break());
        }
    }

    public void NoteCall()
    {
        _requests++;
        _trace.Fold(_time.GetTimestamp());
        _trace.Fold(Timeline.Revision);
    }

    private async Task RunAsync(TimeProvider time)
    {
        _time = time;
        Timeline.Leases.Add(++_lease);
        for (int count = 2 + _random.Below(3); count > 0; count--)
        {
            _programs.Add(Start((Edition)_random.Below(3)));
        }

        for (int round = 0; round < Rounds; round++)
        {
            if (round == 1 && seed % 16 == 3)
            {
                await ImportAsync();
            }

            bool migrates = round == Rounds - 1 && _random.Below(2) == 0;
            await RunRoundAsync(migrates);
            long unrepaired = Timeline.Revision;
            await QueryAllAsync();
            if (_random.Below(2) == 0)
            {
                long backup = _random.Below(2) == 0 ? unrepaired : DrawRevision();
                Note($"restore {backup}");
                Restore(backup, ReusesRevisions);
                await QueryAllAsync();
            }
        }
    }

    private (IPartProgram, ProgramLink) Start(Edition edition)
    {
        Note($"start {edition}");
        _boots++;
        var link = new ProgramLink(this);
        return (PartEditions.Start(edition, link, Journal), link);
    }

    private Task<long> ImportAsync()
    {
        Note("import");
        var stamp = new Stamp("import", Edition.Plain, Timeline.Revision);
        int next = 0;
        return new ProgramLink(this).GetCollection<Part>(PartHistory.Parts).LoadAsync(
            Enumerable.Range(0, ImportedItems).Select(_ => Draws.DrawPart(stamp) with { Number = null, Note = null }),
            _ => $"i{next++}");
    }

    private async Task RunRoundAsync(bool migrates)
    {
        _isDisturbed = true;
        List<Task> work = [];
        if (migrates)
        {
            _programs.Add(Start(Edition.Third));
            work.Add(MigrateAsync(_programs[^1].Program));
        }

        // Random calls seldom want the same free key at the same time.
        int number = -1 - _random.Below(int.MaxValue);
        await Task.WhenAll(
            _programs.Select((each, at) => TolerateAsync(() => each.Program.ClaimAsync($"{at}", number))));
        work.AddRange(Enumerable.Range(0, CallersPerProgram * _programs.Count).Select(CallAsync));
        while (!work.TrueForAll(static task => task.IsCompleted))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Below(400)), _time);
            work.Add(DisturbAsync());
        }

        await Task.WhenAll(work);

        // The next queries repair these writes, and a restore may then undo just the repairs.
        _isDisturbed = false;
        IPartProgram plain = PartEditions.Start(Edition.Plain, new ProgramLink(this), Journal);
        for (int call = _random.Below(CallsPerRound); call > 0; call--)
        {
            await plain.CallAsync(Draws, _lease);
        }
    }

    /// <summary>Until the migration shuts them out, the earlier editions write beside the new version.</summary>
    private async Task MigrateAsync(IPartProgram program)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(_random.Below(3000)), _time);
        await TolerateAsync(program.MigrateAsync);
    }

    /// <summary>Without faults, programs must answer. Some are not asked, and go on with an old check.</summary>
    private async Task QueryAllAsync()
    {
        foreach ((IPartProgram program, _) in _programs.Where(_ => _random.Below(2) == 0))
        {
            foreach (PartOrder order in program.Edition == Edition.Plain ? [] : Enum.GetValues<PartOrder>()[1..])
            {
                await program.QueryAsync(new PartQuery(order, Text: null, Low: 0), pageSize: 1000);
            }
        }

        Journal.Check(new PartHistory(Timeline.ListChanges(KeyRange.Prefix(PartHistory.Root), after: 0)));
    }

    private async Task CallAsync(int caller)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Below(_random.Below(2) == 0 ? 1000 : 10)), _time);
        for (int call = 0; call < CallsPerRound; call++)
        {
            await TolerateAsync(() => _programs[caller / CallersPerProgram].Program.CallAsync(Draws, _lease));
        }
    }

    private async Task TolerateAsync(Func<Task> call)
    {
        _calls.All++;
        try
        {
            await call();
            _calls.Answered++;
        }
        catch (Exception failure) when (failure is StaleReadException or StoreException
        {
            Error: StoreError.TimedOut or StoreError.Compacted or StoreError.LeaseNotFound or StoreError.Malformed,
        })
        {
            // A fault has ended the call, or has taken the revision or the index of its later pages.
        }
    }

    private Task DisturbAsync()
    {
        Watches.RemoveAll(static watch => watch.HasEnded);
        int program = _random.Below(_programs.Count);
        switch (_random.Below(12))
        {
            case 0:
                Note("end the lease");
                Timeline.Revoke(_lease);
                Timeline.Leases.Add(++_lease);
                break;
            case 1:
                Timeline.Compacted = Math.Max(Timeline.Compacted, Timeline.Revision - _random.Below(10));
                Note($"compact up to {Timeline.Compacted}");
                Watches.ForEach(static watch => watch.NoteCompaction());
                break;
            case 2:
                Note("break watches");
                Watches.FindAll(_ => _random.Below(2) == 0).ForEach(static watch => watch.Break());
                break;
            case 3 when _programs[program].Program.Edition != Edition.Third:
                Note($"kill program {program}");
                _programs[program].Link.IsCut = true;
                _programs[program] = Start((Edition)_random.Below(3));
                break;
            case 4:
                string name = IndexNames[_random.Below(IndexNames.Length)];
                Note($"drop {name}");
                return TolerateAsync(() => _programs[program].Program.DropIndexAsync(name));
            case 5:
                Note("write other keys");
                Timeline.Pass(CheckRules.RevisionsUnmarked);
                break;
            case < 8:
                Watches.ForEach(static watch => watch.Flush());
                break;
        }

        return Task.CompletedTask;
    }

    private long DrawRevision()
    {
        List<long> revisions =
            [1, .. Timeline.ListChanges(KeyRange.All, 0).Select(static each => each.KeyValue.ModRevision).Distinct()];
        return revisions[^(1 + _random.Below(Math.Min(_random.Below(3) == 0 ? 4 : int.MaxValue, revisions.Count)))];
    }

    private void Note(string step)
    {
        _trace.Fold(step);
        _steps.Add($"{Timeline.Revision,8} {step}");
    }
}
