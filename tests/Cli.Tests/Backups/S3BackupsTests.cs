using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Rpc.Certificates;
using Keelson.S3;
using Keelson.Store;
using Keelson.Tools.Backups;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Cli.Tests.Backups;

/// <summary>Goal: a master removes only its cluster's older copies, and a restore never guesses.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class S3BackupsTests : IDisposable
{
    private static readonly ClusterIdentity Lost = new(Guid.NewGuid(), "lost CA");
    private static readonly ClusterIdentity Rebuilt = new(Guid.NewGuid(), "rebuilt CA");

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-s3-").FullName;
    private readonly DateTimeOffset _now = DateTimeOffset.UtcNow;
    private readonly TestBucket _bucket = new();
    private readonly S3Location _place;

    public S3BackupsTests()
    {
        _place = new S3Location("backups", "cluster", $"{_root}/key")
        {
            Endpoint = _bucket.Url,
            CredentialsFile = $"{_root}/login",
        };
        File.WriteAllText(_place.KeyFile, new string('k', 32));
        File.WriteAllText(_place.CredentialsFile, "[default]\naws_access_key_id = a\naws_secret_access_key = b\n");
    }

    public void Dispose()
    {
        _bucket.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Test]
    public async Task EmbeddedStore_IsBackedUp_Listed_AndRestoredAtARevision()
    {
        var options = new StoreOptions { ContinuousBackup = _place.ToBackupOptions() };
        foreach (string value in (string[])["first", "second", "third"])
        {
            await using var store = KeyValueStore.Open($"{_root}/data", options);
            Assert.That(() => store.BackupStatus!.Lag, Is.EqualTo(TimeSpan.Zero).After(60_000, 10));
            await store.PutAsync("k", value);
        }

        Assert.That((await _place.ListBackupSpansAsync()).Single().LastRevision.Value, Is.EqualTo(4));
        await _place.RestoreAsync($"{_root}/restored", new RestoreOptions { AtRevision = new Revision(3) });
        await using var restored = KeyValueStore.Open($"{_root}/restored");
        Assert.That($"{restored.Get("k")?.Value}", Is.EqualTo("second"));

        await File.WriteAllTextAsync(_place.KeyFile, new string('n', 32));
        await Assert.ThatAsync(
            () => _place.RestoreAsync($"{_root}/other").AsTask(),
            Throws.TypeOf<IOException>().With.Message.Contains("another key"));
        Assert.That(
            () => KeyValueStore.Open($"{_root}/data", new StoreOptions { ContinuousBackup = new("s3://backups/a") }),
            Throws.ArgumentException.With.Message.Contains("Keelson.S3"));
    }

    /// <param name="isEarly">Whether the lost cluster ran a version whose copies have no identity.</param>
    [Test]
    public async Task RebuiltMaster_KeepsTheLostClustersCopies_AndARestoreAsks([Values] bool isEarly)
    {
        _bucket.Objects["cluster/m1-20200101T000000Z.tar.enc"] = "a stranger's"u8.ToArray();
        await CopyAsync(isEarly ? Lost with { Id = null } : Lost, days: -9, revision: isEarly ? 0 : 2);
        string[] precious = [.. _bucket.Objects.Keys];

        // The first is made in the same second as the lost cluster's.
        foreach (int days in (int[])[-9, -2, -1])
        {
            await CopyAsync(Rebuilt, days, revision: 20 + days);
        }

        Assert.That(_bucket.Objects.Keys, Has.Count.EqualTo(4).And.SupersetOf(precious));
        await Assert.ThatAsync(RestoreAsync, Throws.TypeOf<IOException>().With.Message.Contains("3 clusters"));
    }

    [Test]
    public async Task Copies_FromAnEarlierVersionAndFromTheFuture_AreNotRestored_AndArePrunedInTheirTurn()
    {
        await CopyAsync(Lost with { Id = null }, days: -5, revision: 0);
        await CopyAsync(Lost, days: 30, revision: 5, keep: 3);
        await CopyAsync(Lost, days: -2, revision: 6, keep: 3);
        Assert.That(await RestoreAsync(), Does.EndWith("-6.tar.enc"));

        await CopyAsync(Lost, days: -1, revision: 7);

        Assert.That(_bucket.Objects.Keys, Has.Count.EqualTo(2).And.All.Match("-[67].tar.enc$"));
    }

    [Test]
    public async Task Bucket_ThatRefusesDeletions_IsReported_AndNoCopyIsReadBackTwice()
    {
        await CopyAsync(Lost, days: -2, revision: 1);
        _bucket.RefusesDeletions = true;
        var copies = new S3Backups(_place, TimeProvider.System);
        string file = Write(Lost, days: -1, revision: 2);
        for (int check = 0; check < 3; check++)
        {
            await Assert.ThatAsync(
                () => copies.CopyAsync(file, Keeping(Lost, 1), default),
                Throws.TypeOf<IOException>().With.Message.Contains("is copied, but older copies cannot be removed"));
        }

        Assert.That(_bucket.Downloads, Is.EqualTo(2));
    }

    [Test]
    public async Task Copy_ThatComesBackWrong_IsUploadedEverMoreSeldom()
    {
        var time = new FakeTimeProvider();
        var copies = new S3Backups(_place, time);
        string file = Write(Lost, days: -1, revision: 2);
        int uploads = 0;
        _bucket.Intercept = (call, _) => call.Request.HttpMethod == "PUT" && ++uploads > 0 ? (200, []) : null;
        for (int check = 0; check < 8; check++)
        {
            await Assert.ThatAsync(
                () => copies.CopyAsync(file, Keeping(Lost, 1), default),
                Throws.TypeOf<IOException>().With.Message.Contains("returns something else"));
            time.Advance(TimeSpan.FromSeconds(5));
        }

        Assert.That(uploads, Is.EqualTo(4));
    }

    [Test]
    public async Task Copy_ThatSomebodyRemoves_IsMadeAgain()
    {
        var copies = new S3Backups(_place, TimeProvider.System);
        string file = Write(Lost, days: -1, revision: 2);
        await copies.CopyAsync(file, Keeping(Lost, 1), default);
        _bucket.Objects.Clear();
        await copies.CopyAsync(file, Keeping(Lost, 1), default);
        Assert.That(_bucket.Objects, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Credentials_WithAMalformedLine_AreNotQuoted()
    {
        await File.WriteAllTextAsync(_place.CredentialsFile!, "[default]\naws_access_key_id = a\nTHE-SECRET\n");
        await Assert.ThatAsync(
            RestoreAsync,
            Throws.TypeOf<IOException>().With.Message.Contains("found a line").And.Not.Message.Contains("THE-SECRET"));
    }

    [Test]
    public async Task Service_WithAnUnknownCA_IsNamedAsSuch()
    {
        using var authority = Authority.Create("unknown", _now);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                await using var tls = new SslStream((await listener.AcceptTcpClientAsync()).GetStream());
                await Task.WhenAny(tls.AuthenticateAsServerAsync(authority.Certificate));
            }
        });
        S3Location place = _place with { Endpoint = new Uri($"https://{listener.LocalEndpoint}") };

        await Assert.ThatAsync(
            () => new S3Backups(place, TimeProvider.System).DownloadAsync(Stream.Null, default),
            Throws.TypeOf<IOException>().With.Message.Contains("certificate").And.Not.Message.Contains("inner"));
    }

    private Task<string> RestoreAsync() =>
        new S3Backups(_place, TimeProvider.System).DownloadAsync(Stream.Null, default);

    private Task CopyAsync(ClusterIdentity cluster, int days, long revision, int keep = 2) =>
        new S3Backups(_place, TimeProvider.System)
            .CopyAsync(Write(cluster, days, revision), Keeping(cluster, keep), default);

    private Func<SavedBackup[], IEnumerable<SavedBackup>> Keeping(ClusterIdentity cluster, int count) =>
        others => BackupChoice.Own(others, cluster, _now).Skip(count - 1);

    private string Write(ClusterIdentity cluster, int days, long revision)
    {
        string file = new BackupFolder(_root, "m1").PathOf(_now.AddDays(days));
        var manifest = new BackupManifest
        {
            Format = 1,
            Program = "1.0.0",
            Created = _now.AddDays(days),
            Cluster = cluster.Id,
            Revision = revision,
            AcceptsMachines = false,
            SimulatedNodes = 0,
            Flags = [],
        };
        File.WriteAllText($"{_root}/ca", cluster.Authority);
        File.Delete(file);
        using (FileStream output = File.Create(file))
        {
            BackupArchive.Write(output, manifest, [(ClusterInfo.ServingCAFile, File.OpenRead($"{_root}/ca"))], default);
        }

        return file;
    }
}
