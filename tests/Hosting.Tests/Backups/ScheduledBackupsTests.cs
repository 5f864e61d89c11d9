using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Backups;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: a master always has a recent backup that restores, and its backups never fill the disk.</summary>
[Category("Long")]
internal sealed class ScheduledBackupsTests : HostFixture
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(12);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    /// <summary>Of the schedule alone: a control plane would have much to do in days.</summary>
    private readonly FakeTimeProvider _days = new(new DateTimeOffset(2030, 6, 1, 0, 0, 0, TimeSpan.Zero));

    private FolderCopies? _copies;

    private BackupFolder Folder => new(Path.Combine(Root, "backups"), "m1");

    private DateTimeOffset[] Saved => [.. BackupHead.ListIn(Folder).Select(static each => each.Time).OrderDescending()];

    private string? Error => BackupResult.Find(Root)?.Error;

    [Test]
    public async Task Backups_AreMadeAndPruned_AndTheNewestRestores()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        DateTimeOffset start = _days.GetUtcNow();
        string WorkOf(int days) => Directory.CreateDirectory($"{Folder.PathOf(start.AddDays(days))}.partial").FullName;
        (string killed, string foreign) = (WorkOf(-1), WorkOf(-2));
        string[] others = [Folder.PathOf(start.AddYears(-1)), $"{Folder.Folder}/m1-2-20200101T000000Z.tar"];
        string[] files = [.. others, $"{killed}/store.db", $"{killed}/machine.lock", $"{foreign}/store.db"];
        Array.ForEach(files, static path => File.WriteAllText(path, "kept"));

        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        DateTimeOffset oldest = Saved[1];
        Assert.That(Saved[0] - oldest, Is.GreaterThanOrEqualTo(Interval));
        await WriteAsync(plane, "late");
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2 && Saved[1] > oldest);

        Assert.That(
            Directory.GetFileSystemEntries(Folder.Folder),
            Is.EquivalentTo([.. others, foreign, .. Saved.Select(Folder.PathOf)]));
        Assert.That($"{foreign}/store.db", Does.Exist);
        string restored = Path.Combine(Root, "restored");
        await new ClusterRestore(Clock).RunAsync(Folder.PathOf(Saved[0]), restored, default);
        await using ControlPlaneHost copy = await StartAsync(Options with { DataDirectory = restored });
        Assert.That(await copy.Admin.FindAsync<ConfigMap>("default", "late"), Is.Not.Null);
        using BackupOrigin source = await BackupOrigin.OpenAsync(restored);
        Assert.That(source.Cluster.Id, Is.Not.Null.And.EqualTo(BackupHead.ListIn(Folder).First().Cluster.Id));
    }

    [Test]
    public async Task WithoutRoom_AllBackupsStay_AndStatusSaysWhy_UntilThereIsRoom()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        DateTimeOffset[] before = Saved;

        await RunUntilAsync(freeBytesMin: long.MaxValue / 2, () => Error?.Length > 0);
        Assert.That(Error, Does.StartWith($"the disk of {Folder.Folder} has "));
        Assert.That(Directory.GetFileSystemEntries(Folder.Folder), Is.EquivalentTo(before.Select(Folder.PathOf)));

        await RunUntilAsync(freeBytesMin: 0, () => Saved[0] > before[0] && Error?.Length == 0);
    }

    [Test]
    public async Task RebuiltMaster_NeitherCountsNorReplacesNorRemoves_TheLostClustersBackups()
    {
        await using (ControlPlaneHost lost = await StartAsync(Options))
        {
            await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        }

        DateTimeOffset[] precious = Saved;
        // It even has the lost cluster's keys.
        Directory.Delete(Path.Combine(Root, "store"), recursive: true);
        Assert.That(() => StartAsync(Options), Throws.InstanceOf<IOException>().With.Message.Contains("no store"));
        File.Delete(Path.Combine(Root, RecordFile.Name));
        await using ControlPlaneHost rebuilt = await StartAsync(Options);
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 3);
        DateTimeOffset first = Saved[0];
        Assert.That(first - precious[0], Is.LessThan(Interval));
        await RunUntilAsync(freeBytesMin: 0, () => !Saved.Contains(first));

        Assert.That(Saved, Has.Length.EqualTo(4).And.SupersetOf(precious));
        var byHand = new ClusterBackup(new HostContext(Clock), new Progress<ulong>());
        await Assert.ThatAsync(
            () => byHand.RunAsync(Root, Folder.PathOf(precious[0]), default),
            Throws.TypeOf<IOException>().With.Message.Contains("not known to be a backup of this cluster"));
    }

    [Test]
    public async Task Backup_FromAClockThatWasAhead_DelaysNoOther_AndIsPrunedInItsTurn()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 1);
        DateTimeOffset future = Saved[0].AddYears(1);
        File.Move(Folder.PathOf(Saved[0]), Folder.PathOf(future));
        await WriteAsync(plane, "late");

        await RunUntilAsync(freeBytesMin: 0, () => !Saved.Contains(future));

        Assert.That(Saved, Has.Length.EqualTo(2));
        Assert.That(BackupResult.Find(Root)?.Newest, Is.EqualTo(Saved[0]));
    }

    [Test]
    public async Task Backup_WithWritesThatTheClusterHasLost_StaysAndIsNamed_AlsoOnceTheClusterIsAhead()
    {
        await (await StartAsync(Options)).DisposeAsync();
        Action setBack = TakeSnapshot("store");
        await using (ControlPlaneHost before = await StartAsync(Options))
        {
            await Task.WhenAll(Enumerable.Range(0, 100).Select(number => WriteAsync(before, $"lost-{number}")));
            await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 1);
        }

        DateTimeOffset precious = Saved[0];
        setBack();
        await using ControlPlaneHost after = await StartAsync(Options);
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        await Task.WhenAll(Enumerable.Range(0, 200).Select(number => WriteAsync(after, $"new-{number}")));
        await RunUntilAsync(freeBytesMin: 0, () => Saved[0] > precious + (2 * Interval));

        Assert.That(Saved, Has.Length.EqualTo(3).And.Contain(precious));
        Assert.That(Troubles.ReadAll(Root).Single().Text, Does.EndWith(Folder.PathOf(precious)));
        await after.DisposeAsync();
        const string OfAnotherLoss = "2030-01-01 00:00:00Z 5";
        HintFile.LaterBackups.Write(Root, [OfAnotherLoss, .. HintFile.LaterBackups.Read(Root)]);
        await new ClusterRestore(Clock).RunAsync(Folder.PathOf(precious), Root, default);
        Assert.That(HintFile.LaterBackups.Read(Root), Is.EqualTo([OfAnotherLoss]));
    }

    [Test]
    public async Task Backup_AfterTheOneThatIsRestored_Stays_AlsoOnAMasterWithoutRecords()
    {
        await using (ControlPlaneHost before = await StartAsync(Options))
        {
            await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 1);
            await WriteAsync(before, "lost");
            await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        }

        (DateTimeOffset precious, DateTimeOffset restored) = (Saved[0], Saved[1]);
        await new ClusterRestore(Clock).RunAsync(Folder.PathOf(restored), Root, default);
        File.Delete(HintFile.BackupLineage.PathIn(Root));
        await using ControlPlaneHost after = await StartAsync(Options);
        await RunUntilAsync(freeBytesMin: 0, () => Saved[1] > precious);

        Assert.That(Saved, Has.Length.EqualTo(3).And.Contain(precious).And.Not.Contain(restored));
        Assert.That(Troubles.ReadAll(Root).Single().Text, Does.EndWith($": {Folder.PathOf(precious)}"));
    }

    /// <summary>Other masters may run for long before this one sees a majority, or reaches its copies.</summary>
    [Test]
    public async Task Copy_WithLostWrites_StaysAndIsNamed_AlsoIfTheClusterIsAheadAtTheFirstLook()
    {
        _copies = new FolderCopies(new BackupFolder(Directory.CreateDirectory($"{Root}/copies").FullName, "m1"));
        await using (await StartAsync(Options))
        {
            await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 1);
        }

        Action setBack = TakeSnapshot(".", "store", "backups");
        await using (ControlPlaneHost before = await StartAsync(Options))
        {
            await WriteAsync(before, "lost");
            await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        }

        DateTimeOffset precious = Saved[0];
        setBack();
        await using ControlPlaneHost after = await StartAsync(Options);
        await Task.WhenAll(Enumerable.Range(0, 200).Select(number => WriteAsync(after, $"new-{number}")));
        await RunUntilAsync(freeBytesMin: 0, static () => true);
        Assert.That(Troubles.ReadAll(Root), Has.Length.EqualTo(1), "before the first check");
        await RunUntilAsync(freeBytesMin: 0, () => Saved[0] > precious + (2 * Interval));

        Assert.That(_copies.Folder.FindTimes(""), Is.EquivalentTo([precious, .. Saved]));
        Assert.That(Troubles.ReadAll(Root).Single().Text, Does.EndWith($": {_copies.Folder.PathOf(precious)}"));
    }

    [Test]
    public void Lineage_OfManyBackups_StaysBounded_AndIncludesThemAll()
    {
        var cluster = new ClusterIdentity(Guid.NewGuid(), Authority: null);
        SavedBackup At(long revision) => new("", default, cluster, revision);
        long[] made = [.. Enumerable.Range(1, 3000).Select(static number => 10L * number)];
        BackupLineage written = made.Aggregate(
            new BackupLineage(cluster.Id, Start: 5, Made: []), static (before, next) => before.WithBackup(next));
        HintFile.BackupLineage.Write(Root, written.ToLines());

        BackupLineage lineage = BackupLineage.Find(Root)!;

        Assert.That(lineage.Made, Has.Length.EqualTo(1000));
        Assert.That(made.Select(At).Select(lineage.Includes), Is.All.True);
        Assert.That(lineage.Includes(At(29_995)), Is.False);
        Assert.That(lineage.UpTo(15).Includes(At(20)), Is.False);
    }

    /// <summary>Returns the action that sets the files of these folders back.</summary>
    private Action TakeSnapshot(params string[] folders)
    {
        string[] List() => [.. folders.SelectMany(folder => Directory.GetFiles(Path.Combine(Root, folder)))];
        Dictionary<string, byte[]> files = List().ToDictionary(static path => path, File.ReadAllBytes);
        return () =>
        {
            Array.ForEach(List(), File.Delete);
            foreach ((string path, byte[] content) in files)
            {
                File.WriteAllBytes(path, content);
            }
        };
    }

    private static Task<ConfigMap> WriteAsync(ControlPlaneHost plane, string name) =>
        plane.Admin.CreateAsync(new ConfigMap { Metadata = { Namespace = "default", Name = name } });

    /// <summary>Time passes only while the schedule waits, so that each check sees one step.</summary>
    private async Task RunUntilAsync(long freeBytesMin, Func<bool> isDone)
    {
        var time = new WaitingClock(_days);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var schedule = new BackupSchedule(Folder.Folder, Interval, Keep: 2)
        {
            FreeBytesMin = freeBytesMin,
            Copies = _copies,
        };
        Task running = new ScheduledBackups(schedule, Root, "m1", new HostContext(time)).RunAsync(stop.Token);
        await time.Waits.WaitAsync(stop.Token);
        while (!isDone())
        {
            _days.Advance(Step);
            await time.Waits.WaitAsync(stop.Token);
        }

        await stop.CancelAsync();
        await Assert.ThatAsync(() => running, Throws.InstanceOf<OperationCanceledException>());
    }

    private sealed record FolderCopies(BackupFolder Folder) : IBackupCopies
    {
        public Task<SavedBackup[]> ListAsync(string master, CancellationToken stop) =>
            Task.FromResult<SavedBackup[]>([.. BackupHead.ListIn(Folder)]);

        public Task CopyAsync(
            string file, Func<SavedBackup[], IEnumerable<SavedBackup>> chooseOld, CancellationToken stop)
        {
            string copy = Path.Combine(Folder.Folder, Path.GetFileName(file));
            SavedBackup[] old = [.. chooseOld([.. BackupHead.ListIn(Folder).Where(each => each.Place != copy)])];
            File.Copy(file, copy, overwrite: true);
            Array.ForEach(old, static each => File.Delete(each.Place));
            return Task.CompletedTask;
        }
    }

    private sealed class WaitingClock(TimeProvider inner) : TimeProvider
    {
        public SemaphoreSlim Waits { get; } = new(0);

        public override DateTimeOffset GetUtcNow() => inner.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = inner.CreateTimer(callback, state, dueTime, period);
            if (dueTime == Step)
            {
                Waits.Release();
            }

            return timer;
        }
    }
}
