using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.History;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Order;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Log;
using Keelson.Store.Tests.Mvcc;
using Model = Keelson.Simulation.Model;

namespace Keelson.Store.Tests.Host;

/// <summary>
/// Sends the state of a store in pieces, and installs it in place of another one. The result is equal in everything
/// that a client can read, and is installed completely or not at all.
/// </summary>
[Category("Long")]
public sealed partial class StateTransferTests
{
    private const int SegmentBytes = 2 << 20;

    private static readonly HardStateRecord Promised = new(new Term(7), new MemberId(3));

    private readonly ManualClock _clock = new();

    private static StoreOptions Options(bool isBusy) => SimulatedEngine.Options with
    {
        LogSegmentBytes = SegmentBytes,
        Tuning = isBusy
            ? new EngineTuning
            {
                CheckpointRequests = 30,
                CheckpointBytes = 4 << 10,
                HistorySegmentBytes = 4 << 10,
                HistoryChunkBytes = 1 << 10,
                PageSplitBytes = 256,
                LeafPatchShare = 1,
                ParentRecordsMax = 3,
                SortedBytesMax = 512,
                SparseTreeSegmentBytesMin = 256,
                MaintenanceInterval = TimeSpan.FromMilliseconds(1),
            }
            : EngineTuning.Default,
    };

    [Test]
    public async Task Install_OfARandomState_IsTheSameStoreAndContinuesLikeIt([Range(1, 12)] int seed)
    {
        bool isBusy = seed % 2 == 0;
        await using StoreEngine source = Open(NewDisk(seed), isBusy);
        await ApplyAsync(source, seed, 300);
        SimulatedDisk disk = NewDisk(seed + 100);
        await InstallAsync(source, disk, isBusy, seed);

        await using (StoreEngine target = Open(disk, isBusy))
        {
            await RequireEqualAsync(target, source);
            await ApplyAsync(source, seed + 1, 200);
            await ApplyAsync(target, seed + 1, 200);
            await RequireEqualAsync(target, source);
        }

        Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
        await using StoreEngine again = Open(disk, isBusy);
        await RequireEqualAsync(again, source);
    }

    [Test]
    public async Task Install_OnAMemberThatHadStoppedAtTheCompactRevision_IsNoDamage()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        SimulatedDisk disk = NewDisk(2);
        await using (StoreEngine member = Open(disk, isBusy: false))
        {
            await Task.WhenAll(source.PutAsync("a", "1"), member.PutAsync("a", "1"));
        }

        await source.CompactAsync();
        await source.PutAsync("b", "2");
        StoreEngine before = Open(disk, isBusy: false);
        using StateBuild build = before.ReceiveState(before.HoldRoot());
        using (StateSource state = source.SendState(build.Position))
        {
            AddAll(build, state);
        }

        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);

        Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
    }

    // Goal: the running store takes files that no root names for garbage, but never those of the new state.
    [Test]
    public async Task Build_WhileOldFilesAreBeingRemoved_KeepsItsOwn()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await ApplyAsync(source, 1, 60);
        var disk = new GatedDisk(NewDisk(2));
        StoreEngine before = Open(disk, isBusy: true);
        TaskCompletionSource isRemoving = new(TaskCreationOptions.RunContinuationsAsynchronously), mayRemove = new();
        disk.Removing = () =>
        {
            isRemoving.TrySetResult();
            mayRemove.Task.Wait();
        };
        Task applying = ApplyAsync(before, 2, 60, compacts: false);
        await isRemoving.Task;

        Task<StateBuild> building = Task.Run(() =>
        {
            StateBuild begun = before.ReceiveState();
            using StateSource state = source.SendState(begun.Position);
            AddAll(begun, state);
            return begun;
        });
        // Long enough to finish the build, if it did not wait for the removal.
        await building.WaitAtMost(TimeSpan.FromSeconds(1), TimeProvider.System);
        mayRemove.SetResult();
        await applying;
        using StateBuild build = await building;
        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);

        await using StoreEngine target = Open(disk, isBusy: false);
        await RequireEqualAsync(target, source);
    }

    // Goal: a state that was refused for lack of space does not keep that space, although the member applies nothing.
    [Test]
    public async Task Build_ThatIsDiscarded_LosesItsFiles_WithoutFurtherWrites()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: true);
        await ApplyAsync(source, 1, 200, compacts: false);
        SimulatedDisk disk = NewDisk(2);
        await using StoreEngine idle = Open(disk, isBusy: true);
        string[] built;
        using (StateBuild build = idle.ReceiveState())
        using (StateSource state = source.SendState(build.Position))
        {
            IReadOnlyList<string> own = disk.List();
            while ((built = [.. disk.List().Except(own).Where(RootRecord.MayName)]).Length == 0)
            {
                Add(build, state.Next());
            }

            Assert.That(build.Result, Is.Null);
        }

        await TestWait.UntilAsync(() => !disk.List().Intersect(built).Any(), "the files of the build were removed");
    }

    // Goal: the sender may change after any piece, compact, and accept more writes. Received data is kept if possible.
    [Test]
    public async Task Add_FromANewerStateAfterEachPiece_EndsAtTheLastOne([Values(1, 2, 3)] int seed)
    {
        await using StoreEngine source = Open(NewDisk(seed), isBusy: true);
        await ApplyAsync(source, seed, 200);
        await PutLargeAsync(source, 0);
        SimulatedDisk disk = NewDisk(seed + 100);
        await using StoreEngine before = Open(disk, isBusy: true);
        using StateBuild build = before.ReceiveState();
        int goneOn = 0;
        for (int round = 1; round <= 6; round++)
        {
            using StateSource part = source.SendState(build.Position);
            Add(build, part.Next());
            goneOn += build.Position.IsStart ? 0 : 1;
            Add(build, part.Next());
            await PutLargeAsync(source, round);
            if (round == 4)
            {
                await source.CompactAsync();
            }
        }

        Assert.That(goneOn, Is.GreaterThanOrEqualTo(3));
        using (StateSource last = source.SendState(build.Position))
        {
            AddAll(build, last);
        }

        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        await using StoreEngine target = Open(disk, isBusy: true);
        await RequireEqualAsync(target, source);
    }

    // Goal: a piece, a portion that is applied at once, and a connection may end between any two changes of a revision.
    [Test]
    public async Task Add_EachChangeFromAnotherConnection_EndsAtTheSameStore([Values(1, 2)] int seed)
    {
        StoreOptions options = Options(isBusy: true);
        options = options with
        {
            Tuning = options.Tuning with { PortionChanges = 1, StatePieceBytes = StatePieceLayout.HeaderBytes + 1 },
        };
        await using StoreEngine source = SimulatedEngine.Open(NewDisk(seed), _clock, options);
        await ApplyAsync(source, seed, 100);
        SimulatedDisk disk = NewDisk(seed + 100);
        await using StoreEngine before = SimulatedEngine.Open(disk, _clock, options);
        using StateBuild build = before.ReceiveState();
        ChangeRevision last;
        do
        {
            last = build.Position.Last;
            using StateSource part = source.SendState(build.Position);
            Add(build, part.Next());
            Add(build, part.Next());
        }
        while (build.Position.Last > last);

        using (StateSource rest = source.SendState(build.Position))
        {
            AddAll(build, rest);
        }

        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        await using StoreEngine target = Open(disk, isBusy: true);
        await RequireEqualAsync(target, source);
    }

    // Goal: a member that already has most of the history receives only the rest, in files beside those that its old
    // store still uses.
    [Test]
    public async Task Install_ContinuedFromTheOwnRoot_IsTheSameStore([Range(1, 8)] int seed)
    {
        bool isBusy = seed % 2 == 0;
        SimulatedDisk disk = NewDisk(seed);
        await using (StoreEngine first = Open(disk, isBusy))
        {
            await ApplyAsync(first, seed, 200);
        }

        disk.Restart();
        await using StoreEngine source = Open(disk.Clone(new SeededRandom(99)), isBusy);
        await ApplyAsync(source, seed + 1, 100, compacts: false);
        StoreEngine before = Open(disk, isBusy);
        RootRecord own = before.HoldRoot()!;
        using StateBuild build = before.ReceiveState(own);
        // The running store may receive some of it from elsewhere meanwhile.
        await ApplyAsync(before, seed + 1, 40, compacts: false);
        using (StateSource state = source.SendState(StatePosition.Of(own)))
        {
            ReadOnlyMemory<byte> begin = state.Next()!.Value;
            Assert.That(begin.Span[StatePieceLayout.DetailOffset], Is.EqualTo(StatePieceLayout.Resumes));
            Add(build, begin);
            AddAll(build, state);
        }

        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        await using (StoreEngine target = Open(disk, isBusy))
        {
            await RequireEqualAsync(target, source);
            await ApplyAsync(source, seed + 2, 200);
            await ApplyAsync(target, seed + 2, 200);
            await RequireEqualAsync(target, source);
        }

        Assert.That(StoreVerification.Run(disk, static _ => { }), Is.Empty);
    }

    // Between the last piece and the switch, the old store may write checkpoints, which delete files that no root
    // names.
    [Test]
    public async Task Install_OldStoreRunsAfterTheLastPiece_FindsAllFiles()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: true);
        await ApplyAsync(source, 3, 200);
        SimulatedDisk disk = NewDisk(2);
        await using StoreEngine before = Open(disk, isBusy: true);
        StateBuild build = before.ReceiveState();
        using (StateSource state = source.SendState(build.Position))
        {
            AddAll(build, state);
        }

        build.Dispose();
        await ApplyAsync(before, 4, 400);
        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        await using StoreEngine target = Open(disk, isBusy: true);
        await RequireEqualAsync(target, source);
    }

    // Leases and settings must belong to the same revision, so those of an earlier sender must not stay.
    [Test]
    public async Task Add_FromANewerStateAfterTheAuxiliaryTrees_HasTheNewerTrees()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await ApplyAsync(source, 3, 200);
        SimulatedDisk disk = NewDisk(2);
        await using StoreEngine before = Open(disk, isBusy: false);
        using StateBuild build = before.ReceiveState();
        using (StateSource first = source.SendState(build.Position))
        {
            while (build.Result is null && first.Next() is { } piece
                && piece.Span[StatePieceLayout.KindOffset] != (byte)StatePieceKind.End)
            {
                Add(build, piece);
            }
        }

        await ApplyAsync(source, 4, 200);
        using (StateSource last = source.SendState(build.Position))
        {
            AddAll(build, last);
        }

        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
        await using StoreEngine target = Open(disk, isBusy: false);
        await RequireEqualAsync(target, source);
    }

    // Keys that were deleted and compacted meanwhile have left no trace. If the transfer continued, they would exist
    // again.
    [Test]
    public async Task Add_AfterALaterCompaction_StartsOver()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await source.PutAsync("deleted", "1");
        await source.PutAsync("kept", "1");
        await using StoreEngine before = Open(NewDisk(2), isBusy: false);
        using StateBuild build = before.ReceiveState();
        using (StateSource first = source.SendState(build.Position))
        {
            Add(build, first.Next());
            Add(build, first.Next());
        }

        await source.DeleteAsync("deleted");
        await source.PutAsync("kept", "2");
        await source.CompactAsync();
        using StateSource second = source.SendState(build.Position);
        ReadOnlyMemory<byte> begin = second.Next()!.Value;
        Assert.That(begin.Span[StatePieceLayout.DetailOffset], Is.Zero);
        Assert.That(build.Add(begin.Span), Is.Null);
        Assert.That(build.Position.IsStart);
    }

    // The next sender may not have applied the last compaction yet. The member would say that it has revisions of which
    // the first sender left versions out.
    [Test]
    public async Task Add_FromASenderThatHasCompactedLess_StartsOver()
    {
        StoreOptions options = Options(isBusy: false);
        options = options with { Tuning = options.Tuning with { StatePieceBytes = StatePieceLayout.HeaderBytes + 1 } };
        await using StoreEngine first = SimulatedEngine.Open(NewDisk(1), _clock, options);
        await using StoreEngine second = SimulatedEngine.Open(NewDisk(2), _clock, options);
        foreach (StoreEngine sender in (StoreEngine[])[first, second])
        {
            await sender.PutAsync("a", "1");
            await sender.PutAsync("a", "2");
            await sender.PutAsync("b", "1");
        }

        await first.CompactAsync();
        await using StoreEngine before = Open(NewDisk(3), isBusy: false);
        using StateBuild build = before.ReceiveState();
        using (StateSource part = first.SendState(build.Position))
        {
            Add(build, part.Next());
            Add(build, part.Next());
        }

        Assert.That(build.Position.Last.Main, Is.EqualTo(3), "the first version was compacted");
        using StateSource rest = second.SendState(build.Position);
        Assert.That(rest.Next()!.Value.Span[StatePieceLayout.DetailOffset], Is.Zero);
    }

    // A snapshot that nobody closes delays compactions for ten minutes.
    [Test]
    public async Task SendState_FromADamagedHistory_KeepsNoSnapshot()
    {
        SimulatedDisk disk = NewDisk(1);
        await using (StoreEngine first = Open(disk, isBusy: false))
        {
            await first.PutAsync("a", "1");
        }

        disk.Restart();
        string history = disk.List().Last(name => name.StartsWith("history-", StringComparison.Ordinal));
        disk.FlipBit(history, HistorySegmentLayout.HeaderBytes + HistoryFrameLayout.HeaderBytes + 1, 3);
        await using StoreEngine source = Open(disk, isBusy: false);
        var held = StatePosition.Of(source.HoldRoot()!);
        Assert.Throws<StoreDamageException>(() => source.SendState(held));
        await source.PutAsync("a", "2");
        await source.CompactAsync();
        await source.WaitUntilTrimmedAsync(source.State.Revision, default).WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Test]
    public async Task Install_InterruptedAtEachDiskCall_IsTheOldStoreOrTheNewOne([Values] bool losesPower)
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await ApplyAsync(source, 1, 60);
        SimulatedDisk disk = NewDisk(2);
        StoreEngine before = Open(disk, isBusy: false);
        await before.PutAsync("old", "state");
        using StateBuild build = before.ReceiveState();
        using (StateSource state = source.SendState(build.Position))
        {
            AddAll(build, state);
        }

        await before.StopForReplacementAsync();
        int olds = 0;
        int news = 0;
        for (int call = 1; news < 3; call++)
        {
            SimulatedDisk cut = disk.Clone(new SeededRandom((ulong)call));
            cut.FailCall(cut.Calls + call, losesPower ? DiskFault.PowerCut : new DiskFault(DiskFaultKind.ErrorBefore));
            bool ended = Try(() => StateInstallation.Run(cut, build.Result!, Promised, SegmentBytes, 5));
            if (losesPower)
            {
                cut.Crash();
            }
            else
            {
                cut.Restart();
            }

            await using StoreEngine after = Open(cut, isBusy: false);
            bool isNew = after.State.Revision == source.State.Revision;
            Assert.That(isNew || after.ReadAll().Keys.SequenceEqual(["old"]), $"call {call}");
            Assert.That(isNew || !ended, $"call {call}");
            olds += isNew ? 0 : 1;
            news += isNew ? 1 : 0;
            if (isNew)
            {
                await RequireEqualAsync(after, source);
            }
        }

        Assert.That(olds, Is.GreaterThan(3));
    }

    [Test]
    public async Task Install_ThenStart_KeepsTermAndVote()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await source.PutAsync("a", "1");
        SimulatedDisk disk = NewDisk(2);
        await InstallAsync(source, disk, isBusy: false, seed: 1);
        using var parts = StoreParts.Open(disk, Options(isBusy: false), new SeededRandom(4));
        Assert.That(parts.Recovered.HardState, Is.EqualTo(Promised));
        Assert.That(parts.Recovered.LastIndex, Is.EqualTo(source.State.AppliedIndex));
    }

    [Test]
    public async Task Add_ADamagedPiece_IsRefused()
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await ApplyAsync(source, 1, 60);
        await using StoreEngine before = Open(NewDisk(2), isBusy: false);
        var random = new SeededRandom(9);
        for (int round = 0; round < 100; round++)
        {
            using StateBuild build = before.ReceiveState();
            using StateSource state = source.SendState(build.Position);
            Add(build, state.Next());
            byte[] frames = state.Next()!.Value.ToArray();
            int at = StatePieceLayout.HeaderBytes + random.Below(frames.Length - StatePieceLayout.HeaderBytes);
            frames[at] ^= (byte)(1 << random.Below(8));
            Assert.That(build.Add(frames), Is.Not.Null, $"byte {at}");
        }
    }

    /// <summary>Each piece is intact, so no checksum shows that the state would differ from the sender's.</summary>
    [TestCase("Frames", "before the beginning")]
    [TestCase("Begin Frames Frames", "a frame that cannot follow")]
    [TestCase("Begin End", "expected the end of entry")]
    public async Task Add_PiecesThatAreMissingOrRepeated_GiveNoState(string kinds, string error)
    {
        await using StoreEngine source = Open(NewDisk(1), isBusy: false);
        await ApplyAsync(source, 1, 60);
        await using StoreEngine before = Open(NewDisk(2), isBusy: false);
        using StateBuild build = before.ReceiveState();
        using StateSource state = source.SendState(build.Position);
        Dictionary<string, byte[]> pieces = [];
        while (state.Next() is { } piece)
        {
            pieces.TryAdd($"{(StatePieceKind)piece.Span[StatePieceLayout.KindOffset]}", piece.ToArray());
        }

        string[] order = kinds.Split(' ');
        Array.ForEach(order[..^1], kind => Add(build, pieces[kind]));

        Assert.That(build.Add(pieces[order[^1]]), Does.Contain(error));
        Assert.That(build.Result, Is.Null);
    }

    private static SimulatedDisk NewDisk(int seed) => new(new SeededRandom((ulong)seed));

    private StoreEngine Open(IDisk disk, bool isBusy) => SimulatedEngine.Open(disk, _clock, Options(isBusy));

    /// <summary>Installs a state in a directory that already has another one.</summary>
    private async Task InstallAsync(StoreEngine source, SimulatedDisk disk, bool isBusy, int seed)
    {
        StoreEngine before = Open(disk, isBusy);
        await ApplyAsync(before, seed + 50, 100);
        using StateBuild build = before.ReceiveState();
        using (StateSource state = source.SendState(build.Position))
        {
            AddAll(build, state);
        }

        await before.StopForReplacementAsync();
        StateInstallation.Run(disk, build.Result!, Promised, SegmentBytes, 5);
    }

    private static void AddAll(StateBuild build, StateSource state)
    {
        while (state.Next() is { } piece)
        {
            Add(build, piece);
        }

        Assert.That(build.Result, Is.Not.Null);
    }

    private static void Add(StateBuild build, ReadOnlyMemory<byte>? piece) =>
        Assert.That(build.Add(piece!.Value.Span), Is.Null);

    private static bool Try(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    private static async Task PutLargeAsync(StoreEngine engine, int round)
    {
        for (int number = 0; number < 3; number++)
        {
            await engine.PutAsync($"large/{round}/{number}", new string('v', 600_000));
        }
    }

    /// <summary>Applies random operations of all kinds, one after the other.</summary>
    private static async Task ApplyAsync(StoreEngine engine, int seed, int count, bool compacts = true)
    {
        foreach (Model.Operation operation in new CrashWorkload((ulong)seed, count).Operations
            .Where(operation => compacts || operation is not Model.Operation.Compact))
        {
            byte[] request = ModelRequests.Encode(operation);
            await engine.ProposeAsync(ModelRequests.KindOf(operation), request, new ProtoBuffer());
        }
    }

    private static async Task RequireEqualAsync(StoreEngine actual, StoreEngine expected)
    {
        Assert.That(actual.State.Revision, Is.EqualTo(expected.State.Revision));
        Assert.That(actual.State.CompactRevision, Is.EqualTo(expected.State.CompactRevision));
        Assert.That(actual.State.AppliedIndex, Is.EqualTo(expected.State.AppliedIndex));
        Assert.That(actual.State.Alarms, Is.EqualTo(expected.State.Alarms));
        Assert.That(actual.State.ChainHash, Is.EqualTo(expected.State.ChainHash));
        Assert.That(actual.ReadAll(), Is.EqualTo(expected.ReadAll()));
        Assert.That(actual.ListLeases(), Is.EqualTo(expected.ListLeases()));
        HistoryHash? hash = (await expected.Snapshots.HashAsync(0)).Hash;
        Assert.That((await actual.Snapshots.HashAsync(0)).Hash, Is.EqualTo(hash));
    }
}
