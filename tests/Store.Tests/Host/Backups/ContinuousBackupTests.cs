using System.Security.Cryptography;
using Keelson.Base.Identity;
using Keelson.Simulation;
using Keelson.Simulation.Disk;
using Keelson.Store.Host.Backups;

namespace Keelson.Store.Tests.Host.Backups;

/// <summary>Goal: an embedded store's backup gives back every moment, or says which piece is in the way.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ContinuousBackupTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private int _restores;

    public ContinuousBackupTests() => File.WriteAllText(KeyFile, new string('k', 32));

    private string Folder => Path.Combine(_root, "backup");

    private string KeyFile => Path.Combine(_root, "key");

    private ContinuousBackupOptions Backup =>
        new(Folder) { KeyFile = KeyFile, Interval = TimeSpan.FromMilliseconds(20), PieceBytes = 10_000 };

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Test]
    public void Pauses_AfterFailures_Grow_UntilAStepWorks()
    {
        var loop = new BackupThread(TimeSpan.FromSeconds(5), static _ => { });
        double Step(int index) =>
            loop.TryStep(() => index == 7 ? TimeSpan.Zero : throw new IOException(), static () => true).TotalSeconds;
        Assert.That(string.Join(' ', Enumerable.Range(0, 9).Select(Step)), Is.EqualTo("1 2 4 8 16 30 30 0 1"));
    }

    [Test]
    public async Task Restore_OfATimeToCome_IsRefused()
    {
        await RunAsync("after the accident");
        Assert.That(await RefusalOfAsync(new() { AtTime = DateTimeOffset.Now.AddHours(1) }), Does.Contain("to come"));
    }

    [Test]
    public async Task Restore_WithAWrongKey_PromisesNoMomentOfAMemberThatWasBehind()
    {
        await RunAsync("first");
        string timeline = Directory.GetDirectories(Folder).Single();
        string behind = Directory.CreateDirectory($"{timeline[..^8]}00000000").FullName;
        Array.ForEach(Files("*"), file => File.Copy(file, Path.Combine(behind, Path.GetFileName(file))));
        await RunAsync("second");
        await File.WriteAllTextAsync(KeyFile, new string('n', 32));

        Assert.That(await RefusalOfAsync(new()), Does.Contain("another key").And.Contain("No earlier moment"));
    }

    [Test]
    public async Task Restore_OfARevision_HasItsHash_AlsoWithinABatch()
    {
        await using KeyValueStore store = await OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, 200).Select(each => store.PutAsync($"k{each % 7}", "secret").AsTask()));
        await ShippedAsync(store);

        foreach (long revision in (long[])[1, 2, 100, 101, 201])
        {
            await using KeyValueStore restored = await RestoreAsync(new() { AtRevision = new Revision(revision) });
            Assert.That(await restored.HashAsync(), Is.EqualTo(await store.HashAsync(new Revision(revision))));
        }

        Assert.That(Files("*").Select(File.ReadAllText), Has.None.Contain("secret"));
        Assert.That(await RefusalOfAsync(new() { AtRevision = new Revision(202) }), Does.Contain("revisions 1 to 201"));
    }

    [Test]
    public async Task Restore_OfALargeDeletion_SavesItInPortions([Values] bool isLease)
    {
        await using (var filling = KeyValueStore.Open(Path.Combine(_root, "data")))
        {
            LeaseGrant lease = await filling.GrantLeaseAsync(TimeSpan.FromHours(1));
            await Task.WhenAll(Enumerable.Range(0, 4000).Select(key =>
                filling.PutAsync($"k{key}", "", new() { Lease = key % 2 == 0 ? lease.Id : default }).AsTask()));
        }

        await using KeyValueStore store = await OpenAsync();
        var tuning = new EngineTuning { LargeRequestKeys = 100, DeletionStepVersions = 50, CheckpointBytes = 8 << 10 };
        int CountSyncs()
        {
            int syncs = 0;
            var disk = new SimulatedDisk(new SeededRandom(1));
            disk.Faults = call =>
            {
                syncs += call.Kind == DiskCallKind.Sync ? 1 : 0;
                return DiskFault.None;
            };
            new MomentRestore(BackupLocation.OfFolder(Folder), new() { Tuning = tuning }, default)
                .Replay(disk, PieceCipher.Of(KeyFile)).Replay.Dispose();
            return syncs;
        }

        int before = CountSyncs();
        await (isLease
            ? store.RevokeLeaseAsync(store.ListLeases()[0]).AsTask()
            : (Task)store.DeleteAsync(KeyRange.All).AsTask());
        await ShippedAsync(store);

        Assert.That(CountSyncs(), Is.GreaterThan(before + 20));
        await using KeyValueStore restored = await RestoreAsync(new() { Tuning = tuning });
        Assert.That(await restored.HashAsync(), Is.EqualTo(await store.HashAsync()));
    }

    [Test]
    public async Task Restore_OfATime_HasOnlyEarlierWrites_AndTheirLeases()
    {
        KeyValueStore store = await OpenAsync(Backup with { Interval = TimeSpan.FromHours(1) });
        LeaseGrant lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await store.PutAsync("k", "early", new PutOptions { Lease = lease.Id });
        DateTimeOffset between = DateTimeOffset.UtcNow;
        await Task.Delay(20);
        await store.RevokeLeaseAsync(lease.Id);
        await store.DisposeAsync();

        await using KeyValueStore early = await RestoreAsync(new() { AtTime = between });
        await using KeyValueStore last = await RestoreAsync(new());

        Assert.That((early.Get("k")?.Lease, early.ListLeases().Count), Is.EqualTo((lease.Id, 1)));
        Assert.That((last.Get("k"), last.Revision.Value), Is.EqualTo(((KeyValue?)null, 3L)));
    }

    [Test]
    public async Task Restore_OfATime_IsNotHeldBackByAMemberThatWasBehind()
    {
        await using KeyValueStore ahead = await OpenAsync();
        new TimelineNote(Directory.CreateDirectory(Path.Combine(_root, "behind")).FullName)
            .Write(new TimelineNote(Path.Combine(_root, "data")).FindSource()!);
        await using KeyValueStore behind = await OpenAsync(name: "behind");
        await ahead.PutAsync("k", "written");
        DateTimeOffset between = DateTimeOffset.UtcNow;
        await Task.Delay(20);
        await behind.PutAsync("k", "written");
        await Task.WhenAll(ShippedAsync(ahead), ShippedAsync(behind));

        Assert.That(await ReadAsync(new() { AtTime = between }), Is.EqualTo("written"));
    }

    [Test]
    public async Task Store_ThatRestartsOrIdles_WritesNoBaseAndNoChanges()
    {
        await RunAsync("one");
        await RunAsync("two");
        await using KeyValueStore store = await OpenAsync();
        LeaseGrant lease = await store.GrantLeaseAsync(TimeSpan.FromHours(1));
        await ShippedAsync(store);
        string[] before = Files("*");

        await store.KeepLeaseAliveAsync(lease.Id);
        await Task.Delay(200);

        Assert.That(Files("*"), Is.EqualTo(before).And.One.EndsWith(".base"));
        Assert.That(KeyValueStore.ListBackupSpans(Folder).Single().LastRevision, Is.EqualTo(store.Revision));
    }

    [Test]
    public async Task Piece_ThatIsLost_IsNamed_AndTheNextRunHealsTheGap([Values] bool isDeleted)
    {
        await RunAsync("one", "two", "three");
        string[] changes = Files("*.changes");
        File.WriteAllBytes(changes[1], File.ReadAllBytes(changes[0]));
        if (isDeleted)
        {
            File.Delete(changes[1]);
        }

        Assert.That(
            await RefusalOfAsync(new()),
            Does.Contain(Path.GetFileName(changes[isDeleted ? 0 : 1])).And.Contain("is revision 2 of"));
        Assert.That(Directory.GetDirectories(_root, "restored*"), Is.Empty);
        Assert.That(await ReadAsync(new() { AtRevision = new Revision(2) }), Is.EqualTo("one"));

        File.Delete(changes[1]);
        await RunAsync("four");
        Assert.That(await ReadAsync(new()), Is.EqualTo("four"));
    }

    [Test]
    public async Task Target_ThatFailsForLong_DelaysNoWrite_AndGetsANewBase()
    {
        await using KeyValueStore store = await OpenAndAwaitListingsAsync();
        Directory.Move(Folder, $"{Folder}.away");
        await File.WriteAllTextAsync(Folder, "a file in the way");
        for (int count = 0; count < 50; count++)
        {
            await store.PutAsync("k", RandomNumberGenerator.GetBytes(10_000));
        }

        await store.PutAsync("k", "last");
        await UntilAsync(() => store.BackupStatus is { Error: not null, Lag.Ticks: > 0 });
        File.Delete(Folder);
        await ShippedAsync(store);

        Assert.That(await ReadAsync(new()), Is.EqualTo("last"));
    }

    [Test]
    public async Task Folder_ThatVanishes_GetsABaseAfterTheNextWrite()
    {
        await using KeyValueStore store = await OpenAndAwaitListingsAsync();
        Directory.Delete(Folder, recursive: true);
        await store.PutAsync("k", "last");
        await UntilAsync(() => Directory.Exists(Folder) && Files("*.base").Length > 0);
        Assert.That(await ReadAsync(new()), Is.EqualTo("last"));
    }

    [Test]
    public async Task Target_ThatIsFull_LosesMomentsOnlyIfThatHelps([Values(100, 1 << 30)] int lacking)
    {
        await RunAsync("one", "two", "three");
        string first = Files("*.changes")[0];
        var target = new FullTarget(new FolderTarget(Folder), () => File.Exists(first) ? lacking : 0);

        await using KeyValueStore store = await OpenAsync(Backup with { Target = target });
        await UntilAsync(() => lacking == 100 ? !File.Exists(first) : target.Listings > 3);

        Assert.That(File.Exists(first), Is.EqualTo(lacking > 100));
        Assert.That(await ReadAsync(new()), Is.EqualTo("three"));
    }

    [Test]
    public async Task Timeline_ThatWasAbandoned_ReplacesNoPieceOfItsSuccessor()
    {
        await RunAsync("one", "abandoned");
        string[] earlier = Files("*");
        string data = Path.Combine(_root, "data");
        Directory.Delete(data, recursive: true);
        await KeyValueStore.RestoreAsync(Folder, data, new() { AtRevision = new Revision(2), KeyFile = KeyFile });
        await RunAsync("anew");

        await File.WriteAllTextAsync(Files("*.base").Except(earlier).Single(), "damage");

        Assert.That(await RefusalOfAsync(new()), Does.Contain(".base is damaged").Or.Contain("Name the one"));
    }

    [Test]
    public async Task Copy_ThatRunsBesideItsOriginal_GetsATimelineApart()
    {
        await RunAsync("one");
        CopyData("copy");
        ContinuousBackupOptions hasty = Backup with { Interval = TimeSpan.FromMilliseconds(5) };
        await using KeyValueStore original = await OpenAsync(hasty);
        await using KeyValueStore copy = await OpenAsync(hasty, "copy");
        await Task.WhenAll(original.PutAsync("k", "data").AsTask(), copy.PutAsync("k", "copy").AsTask());

        string Own(string name) => Path.Combine(Folder, $"{new TimelineNote($"{_root}/{name}").FindTimeline()}");
        await UntilAsync(() => Own("data") != Own("copy"));
        foreach (string name in (string[])["data", "copy"])
        {
            Assert.That(() => RefusalOfAsync(new(), Own(name)), Is.EqualTo($"restored: {name}").After(60_000, 100));
        }

        Assert.That(await RefusalOfAsync(new()), Does.Contain("Name the one"));
    }

    [Test]
    public async Task Target_ThatListsNothing_IsReported_AndGetsNoFurtherBases()
    {
        var target = new FullTarget(new FolderTarget(Folder), static () => 0) { ListsNothing = true };
        await using var store =
            KeyValueStore.Open($"{_root}/data", new() { ContinuousBackup = Backup with { Target = target } });
        await UntilAsync(() => target.Listings > 3);

        Assert.That(Files("*.base"), Has.Length.EqualTo(1));
        Assert.That(store.BackupStatus!.Error, Does.Contain("is not listed"));
    }

    [Test]
    public void Store_ThatWasRestoredWhileItsOriginalWrote_IsNotPassedOver()
    {
        static TimelineListing Of(params (int Second, long Revision)[] bases) => new(
            new TimelineName("store", DateTimeOffset.FromUnixTimeSeconds(bases[0].Second), "writer"),
            from each in bases
            let name = new PieceName(each.Second, DateTimeOffset.FromUnixTimeSeconds(each.Second), each.Revision, 0)
            select ($"{name with { Kind = PieceKind.Base }}", 1L));

        Assert.That(
            () => new MomentChoice(Folder, [Of((0, 1), (100, 11), (601, 12)), Of((600, 5), (603, 8))], new()),
            Throws.TypeOf<IOException>().With.Message.Contains("Name the one"));
    }

    [Test]
    public async Task Key_ThatIsAddedLater_CoversTheEarlierPieces_AndTheirMoments()
    {
        await using (KeyValueStore plain = await OpenAsync(Backup with { KeyFile = null }))
        {
            await plain.PutAsync("k", "old");
            await ShippedAsync(plain);
        }

        var place = BackupLocation.OfFolder(Folder);
        Assert.That(PlainPieces.AreIn(place.Target, place.ReadTimelines().Single()));
        await using KeyValueStore store = await OpenAsync();
        await store.PutAsync("k", "new");
        await ShippedAsync(store);
        await UntilAsync(() => !PlainPieces.AreIn(place.Target, place.ReadTimelines().Single()));

        TimelineListing timeline = place.ReadTimelines().Single();
        var keyless = new PieceFiles(place.Target, timeline.Name, PieceCipher.Of(null));
        Assert.That(timeline.Pieces.Select(piece => keyless.Read(piece, new())), Is.All.Contains("is encrypted"));
        Assert.That(await ReadAsync(new() { AtRevision = new Revision(2) }), Is.EqualTo("old"));
        Assert.That(await ReadAsync(new()), Is.EqualTo("new"));
    }

    [Test]
    public async Task Key_ThatChanges_IsEnoughForLaterMoments()
    {
        await using KeyValueStore store = await OpenAsync();
        await store.PutAsync("k", "old");
        await ShippedAsync(store);

        await File.WriteAllTextAsync(KeyFile, new string('n', 32));
        await UntilAsync(() => Files("*.base").Length == 2);
        await store.PutAsync("k", "new");
        await ShippedAsync(store);

        Assert.That(await ReadAsync(new()), Is.EqualTo("new"));
        Assert.That(await RefusalOfAsync(new() { AtRevision = Revision.First }), Does.Contain("another key"));
    }

    [Test]
    public async Task Store_ThatWentBack_PrunesOnlyItsNewTimeline([Values] bool isRestored)
    {
        await RunAsync("one");
        string past = Path.Combine(_root, "past");
        if (!isRestored)
        {
            CopyData("past");
        }

        await RunAsync([.. Enumerable.Repeat("later", 20)]);
        if (isRestored)
        {
            await KeyValueStore.RestoreAsync(Folder, past, new() { AtRevision = new Revision(2), KeyFile = KeyFile });
        }

        string[] earlier = Files("*");
        await using KeyValueStore store = await OpenAsync(Backup with { Retention = TimeSpan.FromTicks(4) }, "past");
        string own = Path.GetDirectoryName(Files("*.base").Except(earlier).Single())!;
        string strangers = Path.Combine(own, "notes.changes");
        await File.WriteAllTextAsync(strangers, "");
        for (int count = 0; count < 7; count++)
        {
            PutResult put = await store.PutAsync("k", "anew");
            await UntilAsync(() => Directory.GetFiles(own, $"*Z-{put.Revision}-*.base").Length > 0);
        }

        await UntilAsync(() => Directory.GetFiles(own, "*.base").Length == TimelineListing.BasesPerRetention + 1);
        Assert.That(Files("*"), Is.SupersetOf(earlier.Append(strangers)));
        // A restored store repeats no revision, so its timeline is plainly the later one.
        string expected = isRestored ? "restored: anew" : "Name the one";
        Assert.That(await RefusalOfAsync(new()), Does.Contain(expected));
        Assert.That(await RefusalOfAsync(new() { AtRevision = store.Revision }), Does.Contain(expected));
        Assert.That(await ReadAsync(new(), own), Is.EqualTo("anew"));
        Assert.That(await ReadAsync(new(), Path.GetDirectoryName(earlier[0])), Is.EqualTo("later"));
    }

    [Test]
    public async Task Sample_OfTheFirstFormat_IsRestored()
    {
        await using Stream sample = GetType().Assembly.GetManifestResourceStream("continuous-backup-1.tar")!;
        await System.Formats.Tar.TarFile.ExtractToDirectoryAsync(sample, _root, overwriteFiles: false);

        Assert.That(await ReadAsync(new() { AtRevision = new Revision(3) }), Is.EqualTo("second"));
        await using KeyValueStore last = await RestoreAsync(new());
        Assert.That($"{last.Get("k")?.Value}", Is.EqualTo("third"));
        Assert.That(last.Get("leased")?.Lease, Is.EqualTo(last.ListLeases().Single()));
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition())
        {
            await Task.Delay(5, patience.Token);
        }
    }

    private static Task ShippedAsync(KeyValueStore store) => UntilAsync(() => store.BackupStatus!.Lag == default);

    private string[] Files(string pattern) =>
        [.. Directory.GetFiles(Folder, pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)];

    private void CopyData(string name)
    {
        string copy = Directory.CreateDirectory(Path.Combine(_root, name)).FullName;
        foreach (string file in Directory.GetFiles(Path.Combine(_root, "data")))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }
    }

    private async Task<KeyValueStore> OpenAsync(ContinuousBackupOptions? backup = null, string name = "data")
    {
        var store = KeyValueStore.Open(
            Path.Combine(_root, name),
            new() { ContinuousBackup = backup ?? Backup, RequestBytesMax = 100_000, WaitingBytesMax = 100_000 });
        await ShippedAsync(store);
        return store;
    }

    /// <summary>A new store lists its timeline before and after its first base, and then not for minutes.</summary>
    private async Task<KeyValueStore> OpenAndAwaitListingsAsync()
    {
        var target = new FullTarget(new FolderTarget(Folder), static () => 0);
        KeyValueStore store = await OpenAsync(Backup with { Target = target, Interval = TimeSpan.FromSeconds(0.5) });
        await UntilAsync(() => target.Listings == 2);
        return store;
    }

    /// <summary>Opens the store, writes each value into a piece of its own, and closes it.</summary>
    private async Task RunAsync(params string[] values)
    {
        await using KeyValueStore store = await OpenAsync();
        foreach (string value in values)
        {
            await store.PutAsync("k", value);
            await ShippedAsync(store);
        }
    }

    private async Task<KeyValueStore> RestoreAsync(RestoreOptions moment, string? folder = null)
    {
        string directory = Path.Combine(_root, $"restored{++_restores}");
        await KeyValueStore.RestoreAsync(folder ?? Folder, directory, moment with { KeyFile = KeyFile });
        return KeyValueStore.Open(directory);
    }

    private async Task<string> ReadAsync(RestoreOptions moment, string? folder = null)
    {
        await using KeyValueStore restored = await RestoreAsync(moment, folder);
        return $"{restored.Get("k")?.Value}";
    }

    private async Task<string> RefusalOfAsync(RestoreOptions moment, string? folder = null)
    {
        try
        {
            return $"restored: {await ReadAsync(moment, folder)}";
        }
        catch (IOException refusal)
        {
            return refusal.Message;
        }
    }
}
