using Keelson.Hosting.Backups;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Machines;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: a master always has a recent backup that restores, and its backups never fill the disk.</summary>
internal sealed class ScheduledBackupsTests : HostFixture
{
    private static readonly TimeSpan Interval = TimeSpan.FromHours(12);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    /// <summary>Of the schedule alone: a control plane would have much to do in days.</summary>
    private readonly FakeTimeProvider _days = new(new DateTimeOffset(2030, 6, 1, 0, 0, 0, TimeSpan.Zero));

    private BackupFolder Folder => new(Path.Combine(Root, "backups"), "m1");

    private DateTimeOffset[] Saved => Folder.List(_days.GetUtcNow());

    [Test]
    public async Task Backups_AreMadeAndPruned_AndTheNewestRestores()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        DateTimeOffset start = _days.GetUtcNow();
        string killed = Directory.CreateDirectory($"{Folder.PathOf(start.AddDays(-1))}.partial").FullName;
        string[] others = [Folder.PathOf(start.AddYears(1)), $"{Folder.Folder}/m1-2-20200101T000000Z.tar"];
        Array.ForEach([.. others, $"{killed}/store.db"], static path => File.WriteAllText(path, "kept"));

        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        DateTimeOffset oldest = Saved[1];
        Assert.That(Saved[0] - oldest, Is.GreaterThanOrEqualTo(Interval));
        await plane.Admin.CreateAsync(new ConfigMap { Metadata = { Namespace = "default", Name = "late" } });
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2 && Saved[1] > oldest);

        Assert.That(
            Directory.GetFileSystemEntries(Folder.Folder),
            Is.EquivalentTo([.. others, .. Saved.Select(Folder.PathOf)]));
        string restored = Path.Combine(Root, "restored");
        await new ClusterRestore(Clock).RunAsync(Folder.PathOf(Saved[0]), restored, default);
        await using ControlPlaneHost copy = await StartAsync(Options with { DataDirectory = restored });
        Assert.That(await copy.Admin.FindAsync<ConfigMap>("default", "late"), Is.Not.Null);
    }

    [Test]
    public async Task WithoutRoom_OnlyTheNewestStays_AndStatusSaysWhy_UntilThereIsRoom()
    {
        await using ControlPlaneHost plane = await StartAsync(Options);
        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2);
        string newest = Folder.PathOf(Saved[0]);

        await RunUntilAsync(freeBytesMin: long.MaxValue, () => BackupFolder.Find(Root)?.Error.Length > 0);
        Assert.That(BackupFolder.Find(Root)?.Error, Does.StartWith($"the disk of {Folder.Folder} has "));
        Assert.That(Directory.GetFileSystemEntries(Folder.Folder), Is.EqualTo([newest]));

        await RunUntilAsync(freeBytesMin: 0, () => Saved.Length == 2 && BackupFolder.Find(Root)?.Error.Length == 0);
    }

    /// <summary>Time passes only while the schedule waits, so that each check sees one step.</summary>
    private async Task RunUntilAsync(long freeBytesMin, Func<bool> isDone)
    {
        var time = new WaitingClock(_days);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        var schedule = new BackupSchedule(Folder.Folder, Interval, Keep: 2) { FreeBytesMin = freeBytesMin };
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

    private sealed class WaitingClock(TimeProvider inner) : TimeProvider
    {
        public SemaphoreSlim Waits { get; } = new(0);

        public override DateTimeOffset GetUtcNow() => inner.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = inner.CreateTimer(callback, state, dueTime, period);
            Waits.Release();
            return timer;
        }
    }
}
