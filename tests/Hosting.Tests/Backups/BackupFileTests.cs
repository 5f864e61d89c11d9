using System.IO.Compression;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Backups;
using Keelson.Store;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: a stored backup is restored for ever, and a bad one is named and leaves nothing behind.</summary>
/// <remarks>
/// The sample is of format 1. Its cluster was one master with a simulated node and --cluster-cidr=10.77.0.0/16, and had
/// the ConfigMap "logbook". Its keys were made for it, and protect nothing.
/// </remarks>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
internal sealed class BackupFileTests : IDisposable
{
    private static readonly BackupManifest Manifest = new()
    {
        Format = 1,
        Program = "1.0.0",
        Created = DateTimeOffset.UnixEpoch,
        AcceptsMachines = false,
        SimulatedNodes = 0,
        Flags = ["--dns=false"],
    };

    private static readonly ClusterRestore Restore = new(TimeProvider.System);

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-backup-").FullName;

    private string Backup => Path.Combine(_root, "backup.tar");

    private string Target => Path.Combine(_root, "new", "data");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Test]
    public async Task Sample_IsRestored_WithoutTheKeysOfOldMasters()
    {
        await File.WriteAllBytesAsync(Backup, ReadSample());
        Directory.CreateDirectory(Path.Combine(Target, "pki"));
        Directory.CreateDirectory(Path.Combine(Target, "node", "volumes"));
        Directory.CreateDirectory(Path.Combine(Target, ".partial", "store"));
        (BackupManifest manifest, RestoreResult result, _) = await Restore.RunAsync(Backup, Target, default);

        Assert.That(manifest.Flags, Does.Contain("--cluster-cidr=10.77.0.0/16"));
        Assert.That(result.CompactRevision.Value, Is.GreaterThan(1_000_000_000));
        Assert.That(
            Directory.GetDirectories(Target).Select(Path.GetFileName), Is.EquivalentTo(["node", "pki", "store"]));
        Assert.That(
            new DirectoryInfo(Path.Combine(Target, "pki")).GetFiles().Select(static file => file.UnixFileMode),
            Has.Exactly(11).EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
        await using KeyValueStore store = KeyValueStore.Open(Path.Combine(Target, "store"));
        var all = new RangeQuery { Keys = KeyRange.Prefix("/") };
        string[] keys = [.. store.Range(all).KeyValues.Select(static candidate => $"{candidate.Key}")];
        Assert.That(keys, Does.Contain("/registry/configmaps/default/logbook"));
        Assert.That(keys, Has.None.Match("^/registry/(apiservers|leases/kube-system)/"));
    }

    /// <summary>Whoever has stopped the old masters lets them serve again only if the backup is not in place.</summary>
    [Test]
    public async Task FilesOfTheCaller_TakeEffectWithTheBackup_OrNeitherDoes([Values] bool fails)
    {
        await File.WriteAllBytesAsync(Backup, ReadSample());
        var restore = new ClusterRestore(TimeProvider.System)
        {
            Stage = (_, folder) =>
                HintFile.KeptFlags.Write(fails ? throw new IOException("no space left on device") : folder, []),
            Kind = RestoreKind.Setup,
        };

        await Assert.ThatAsync(
            () => restore.RunAsync(Backup, Target, default), fails ? Throws.InstanceOf<IOException>() : Throws.Nothing);

        bool isRestored = MachineLife.In(Target).Read().Stage == MachineStage.Restored;
        bool[] isThere = [isRestored, HintFile.KeptFlags.IsIn(Target), Path.Exists(Path.Combine(Target, "store"))];
        Assert.That(isThere, Is.All.EqualTo(!fails));
    }

    [Test]
    public void Sample_FromBeforeIdentities_IsKnownByItsCA()
    {
        ClusterIdentity cluster = BackupHead.Parse(ReadSample()[..BackupHead.BytesMax])!.Cluster;
        Assert.That(cluster.Id, Is.Null);
        Assert.That(cluster.Authority, Does.StartWith("-----BEGIN CERTIFICATE-----"));
    }

    [TestCase("missing", "does not exist")]
    [TestCase("empty", "found an empty file")]
    [TestCase("text", "is not a backup of a cluster")]
    [TestCase("store", "`keelson store snapshot restore` reads it")]
    [TestCase("half", "is truncated: it ends after")]
    [TestCase("bit", "is damaged: store.db in it does not match its checksum")]
    [TestCase("newer", "was written by a newer Keelson: format 3; this one reads up to 2")]
    [TestCase("keyless", "is damaged: it has no pki/serving-ca.crt")]
    public async Task BadFile_IsNamed_AndLeavesNothing(string kind, string sentence)
    {
        byte[] sample = ReadSample();
        sample[sample.Length / 2] ^= (byte)(kind == "bit" ? 1 : 0);
        byte[]? content = kind switch
        {
            "empty" => [],
            "text" => "hello"u8.ToArray(),
            "store" => sample[(sample.AsSpan().IndexOf((byte[])[0xED, 0xDA, 0x0C, 0xED]) - 16)..],
            "half" => sample[..(sample.Length / 2)],
            "bit" => sample,
            "newer" => WriteSmall(Manifest with { Format = 3 }, ["other"]),
            "keyless" => WriteSmall(Manifest, ["store.db", "../outside"]),
            _ => null,
        };
        if (content is not null)
        {
            await File.WriteAllBytesAsync(Backup, content);
        }

        Assert.That(
            () => Restore.RunAsync(Backup, Target, default),
            Throws.TypeOf<IOException>().With.Message.Contains(sentence));
        Assert.That(Directory.GetFileSystemEntries(_root).Except([Backup]), Is.Empty);
    }

    /// <param name="folder">/etc has a folder named pki on many systems.</param>
    [Test]
    public async Task DirectoryWithData_StaysAsItIs([Values("store", "pki", "replaced-parts")] string folder)
    {
        await File.WriteAllBytesAsync(Backup, ReadSample());
        string own = Path.Combine(Directory.CreateDirectory(Path.Combine(Target, folder)).FullName, "identity");
        await File.WriteAllTextAsync(own, "mine");
        Assert.That(
            () => Restore.RunAsync(Backup, Target, default),
            Throws.TypeOf<IOException>().With.Message.Contains($"is not empty (it has {folder})"));
        Assert.That(Directory.GetFiles(Target, "*", SearchOption.AllDirectories), Is.EqualTo([own]));
    }

    [Test]
    public async Task Store_OnAnotherDisk_IsNotMovedOffItInSilence()
    {
        await File.WriteAllBytesAsync(Backup, ReadSample());
        Directory.CreateDirectory(Target);
        Directory.CreateSymbolicLink($"{Target}/store", Directory.CreateDirectory($"{_root}/disk").FullName);
        Assert.That(
            () => Restore.RunAsync(Backup, Target, default),
            Throws.TypeOf<IOException>().With.Message.Contains("is a mount point or a link"));
    }

    [Test]
    public async Task UsedDirectory_KeepsItsNode_AndSetsTheOldStateAside_UnlessItRuns()
    {
        Task RestoreAsync() => Restore.RunAsync(Backup, Target, default);
        string[] kept = ["node/volumes/a/table", "node/pods/b/hosts", "encryption.yaml"];
        string[] old = ["pki/old.key", "machine.json", "admin.kubeconfig"];
        foreach (string path in kept.Concat(old).Select(name => Path.Combine(Target, name)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, "mine");
        }

        await File.WriteAllBytesAsync(Backup, ReadSample()[..5000]);
        await using (KeyValueStore.Open(Path.Combine(Target, "store")))
        {
            Assert.That(RestoreAsync, Throws.Exception.Message.Contains("in use"));
        }

        Assert.That(RestoreAsync, Throws.Exception.Message.Contains("truncated"));
        await File.WriteAllBytesAsync(Backup, ReadSample());
        (_, _, string? replaced) = await Restore.RunAsync(Backup, Target, default);
        Assert.That(kept.Append("store/identity").Select(name => Path.Combine(Target, name)), Has.All.Exist);
        Assert.That(old.Append("store/lock").Select(name => Path.Combine(replaced!, name)), Has.All.Exist);
        Assert.That(old.Except([RecordFile.Name]).Select(name => Path.Combine(Target, name)), Has.None.Exist);
        Assert.That(MachineLife.In(Target).Read().HasHadStore);
    }

    /// <summary>Times, owners and padding of a tar archive mean nothing here, so damage there may pass.</summary>
    [Test]
    public void AnyDamageOrEarlyEnd_IsRefused_OrChangesNothing()
    {
        byte[] whole = WriteSmall(Manifest, BackupArchive.Contents);
        int end = whole.AsSpan().LastIndexOfAnyExcept((byte)0);
        for (int at = 0; at <= end; at += 13)
        {
            byte[] damaged = [.. whole];
            damaged[at] ^= (byte)(1 << (at % 8));
            Assert.That(TryRead(whole[..at]), Is.Null, $"cut at {at}");
            if (TryRead(damaged) is { } read)
            {
                Assert.That(read with { Flags = Manifest.Flags }, Is.EqualTo(Manifest), $"damage at {at}");
                Assert.That(read.Flags, Is.EqualTo(Manifest.Flags));
                Assert.That(damaged.AsSpan().Count("content"u8), Is.EqualTo(BackupArchive.Contents.Count));
            }
        }
    }

    [TestCase(-5, 1_000_000_000)]
    [TestCase(1, 1_000_000_000 + 8_640_000_000)]
    [TestCase(1_000_000, RestoreOptions.RevisionBumpMax)]
    public void Revisions_LeapFurther_TheOlderTheBackupIs(int days, long bump) =>
        Assert.That(RestorePlan.BumpAfter(TimeSpan.FromDays(days)), Is.EqualTo(bump));

    [Test]
    public void Revision_OfARestore_IsAheadOfEarlierRestores_ThatItsBackupDoesNotKnow()
    {
        var start = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        long Restore(long revision, int minutes) => revision
            + RestorePlan.BumpOf(Manifest with { Revision = revision, Created = start }, 0, start.AddMinutes(minutes));

        long third = Restore(Restore(Restore(500, minutes: 1), minutes: 2), minutes: 3);

        Assert.That(Restore(500, minutes: 4), Is.GreaterThan(third + 1_000_000));
        Assert.That(Restore(third, minutes: -60), Is.GreaterThan(third + 1_000_000), "with a clock that is behind");
    }

    [Test]
    public void Line_OfAClusterThatWasAlone_OpensNoPort_AndUsesTheRuntime() => Assert.That(
        string.Join(' ', RestorePlan.LineOf(new SharedFlags(), Manifest, "/d", "/run/c.sock")),
        Is.EqualTo(
            "keelson up --data-dir=/d --dns=false --simulated-nodes=0 --container-runtime-endpoint=/run/c.sock"));

    private static byte[] ReadSample()
    {
        using var stored = new BrotliStream(
            File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Backups", "format-1.tar.br")),
            CompressionMode.Decompress);
        using var plain = new MemoryStream();
        stored.CopyTo(plain);
        return plain.ToArray();
    }

    private BackupManifest? TryRead(byte[] content)
    {
        // A file that is overwritten is synced by some file systems.
        File.Delete(Backup);
        File.WriteAllBytes(Backup, content);
        try
        {
            return BackupArchive.Read(Backup, folder: null, default);
        }
        catch (IOException exception) when (exception.Message.StartsWith(Backup, StringComparison.Ordinal)
            && !exception.Message.Contains("newer", StringComparison.Ordinal))
        {
            return null;
        }
    }

    private byte[] WriteSmall(BackupManifest manifest, IEnumerable<string> names)
    {
        string source = Path.Combine(_root, "source");
        File.WriteAllText(source, "content");
        using var output = new MemoryStream();
        BackupArchive.Write(output, manifest, names.Select(name => (name, (Stream)File.OpenRead(source))), default);
        File.Delete(source);
        File.WriteAllBytes(Backup, output.ToArray());
        return output.ToArray();
    }
}
