using System.Security.Cryptography;
using System.Text;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: with a backup key, the folder of the backups gives nothing away, and each backup restores.</summary>
[Category("Long")]
internal sealed class KeyedBackupsTests : HostFixture
{
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(1);

    public KeyedBackupsTests() => File.WriteAllText(Keyed.KeyFile, new string('k', 32));

    private KeyedFolder Keyed => new(Path.Combine(Root, "share"), Path.Combine(Root, "backup.key"));

    private BackupCipher Cipher => new(Keyed.KeyFile);

    private BackupFolder Own => new(Keyed.Folder, Options.Name);

    private ControlPlaneOptions Quiet => Options with { HasControllers = false, HasScheduler = false };

    [Test]
    public async Task ScheduledBackups_AreEncrypted_CountedAndPruned()
    {
        var schedule = new BackupSchedule(Keyed.Folder, Step, Keep: 1) { KeyFile = Keyed.KeyFile, FreeBytesMin = 0 };
        await using (await StartAsync(Quiet with { Backups = schedule, KeyedBackups = Keyed }))
        {
            DateTimeOffset? first = null;
            await AdvanceUntilAsync(Step, () => (first = BackupResult.Find(Root)?.Newest) is not null);
            await AdvanceUntilAsync(Step, () => !File.Exists(Own.PathOf(first!.Value)));
        }

        Assert.That(ListRevealing(), Is.Empty);
        Assert.That(BackupHead.ListIn(Own), Is.Empty);
        Assert.That(BackupHead.ListIn(Own, Cipher).Select(static backup => backup.Cluster.Id), Has.Some.Not.Null);
    }

    [Test]
    public async Task BackupByHand_IsEncrypted_OnlyInThatFolder_AndEvenItsWorkRevealsNothing()
    {
        await using ControlPlaneHost plane = await StartAsync(Quiet with { KeyedBackups = Keyed });
        var map = new ConfigMap { Metadata = { Namespace = "default", Name = "large" }, Data = [] };
        map.Data["text"] = string.Concat(Enumerable.Repeat("PRIVATE KEY ", 50_000));
        await plane.Admin.CreateAsync(map);
        Directory.CreateDirectory(Keyed.Folder);
        (string inside, string outside) = ($"{Keyed.Folder}/own.tar", $"{Keyed.Folder}.tar");
        var watched =
            new ClusterBackup(new HostContext(Clock), new Watcher(() => Assert.That(ListRevealing(), Is.Empty)));
        Directory.CreateSymbolicLink($"{Root}/link", Keyed.Folder);

        foreach (string file in (string[])[inside, inside, $"{Root}/link/linked.tar", outside])
        {
            await watched.RunAsync(Root, file, default);
        }

        Assert.That(ListRevealing(), Is.Empty);
        Assert.That(BackupArchive.IsArchive(outside));
        await using ControlPlaneHost restored = await RestoreAsync(inside);
        Assert.That((await restored.Admin.GetAsync<ConfigMap>("default", "large")).Data, Is.EqualTo(map.Data));
    }

    [Test]
    public async Task PlainArchives_OfThisMaster_AreEncryptedInPlace_AndThoseOfOthersOnlyNamed()
    {
        Directory.CreateDirectory(Keyed.Folder);
        DateTimeOffset now = Clock.GetUtcNow();
        string[] own = [Own.PathOf(now), (Own with { Master = BackupFolder.BeforeUpgrade }).PathOf(now)];
        string[] others = [(Own with { Master = "another" }).PathOf(now), Own.PathOf(now.AddDays(-1))];
        var backup = new ClusterBackup(new HostContext(Clock), new Progress<ulong>());
        await using (await StartAsync(Quiet with { DataDirectory = $"{Root}/lost" }))
        {
            await backup.RunAsync($"{Root}/lost", others[1], default);
        }

        await using ControlPlaneHost plane = await StartAsync(Quiet);
        await backup.RunAsync(Root, own[0], default);
        File.Copy(own[0], own[1]);
        File.Copy(own[0], others[0]);

        Trouble? trouble = await new PlainBackups(Keyed, Root, Options.Name, new(Clock)).CheckAsync(default);

        Assert.That(Directory.GetFileSystemEntries(Keyed.Folder), Is.EquivalentTo([.. own, .. others]));
        Assert.That(ListRevealing(), Is.EquivalentTo(others));
        Assert.That(trouble?.Text, Does.EndWith($": {string.Join(", ", others)}"));
        Assert.That(await DecryptAsync(own[1]), Is.EqualTo(await File.ReadAllBytesAsync(others[0])));
    }

    [Test]
    public async Task EncryptedFile_HasTheFormatOfCopies_AndIsReadAtAnyPosition_UnlessCutOff(
        [Values(0, 1, 65_535, 65_536, 65_537, 131_072)] int length)
    {
        (string file, byte[] content) = (Path.Combine(Root, "file"), RandomNumberGenerator.GetBytes(length));
        await BackupCipher.WriteFileAsync(file, Cipher, output => output.WriteAsync(content).AsTask());
        byte[] ReadFrom(int position)
        {
            using Stream input = BackupCipher.OpenFile(file, Cipher);
            using var rest = new MemoryStream();
            input.Seek(position, SeekOrigin.Begin);
            input.CopyTo(rest);
            return rest.ToArray();
        }

        Assert.That(await DecryptAsync(file), Is.EqualTo(content));
        Assert.That(ReadFrom(length / 3), Is.EqualTo(content[(length / 3)..]));

        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file))[..^16]);
        Assert.That(() => ReadFrom(0), Throws.TypeOf<IOException>());
    }

    private string[] ListRevealing() =>
    [
        .. from file in Directory.GetFiles(Keyed.Folder, "*", SearchOption.AllDirectories)
           where new FileInfo(file).Length > 0 && ReadShared(file).Contains("PRIVATE KEY", StringComparison.Ordinal)
           select file,
    ];

    private static string ReadShared(string file)
    {
        using var reader = new StreamReader(
            new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
        return reader.ReadToEnd();
    }

    private async Task<byte[]> DecryptAsync(string file)
    {
        await using FileStream encrypted = File.OpenRead(file);
        using var plain = new MemoryStream();
        await Cipher.DecryptAsync(encrypted, plain, default);
        return plain.ToArray();
    }

    private async Task<ControlPlaneHost> RestoreAsync(string file)
    {
        await File.WriteAllBytesAsync($"{Root}/plain.tar", await DecryptAsync(file));
        await new ClusterRestore(Clock).RunAsync($"{Root}/plain.tar", $"{Root}/restored", default);
        return await StartAsync(Quiet with { DataDirectory = $"{Root}/restored" });
    }

    private sealed class Watcher(Action look) : IProgress<ulong>
    {
        public void Report(ulong value) => look();
    }
}
