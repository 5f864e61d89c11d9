using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Cli.Flags;
using Keelson.EtcdServer.Mirroring;
using Keelson.Hosting.Stores;
using Keelson.Tools.Migration;

namespace Keelson.Cli.Tests;

/// <summary>Goal: nobody loses access by <c>keelson mirror --users</c> and does not know.</summary>
[Category("Native")]
internal sealed class UserMirrorTests
{
    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task NewUser_WhenTheConnectionBreaksThen_IsNamed()
    {
        using KeelsonProcess source = await StartAsync("source");
        using KeelsonProcess target = await StartAsync("target");
        using ServerConnection from = await ConnectAsync("source");
        using ServerConnection to = await ConnectAsync("target");
        var calls = new UserCalls(from, "source");
        await calls.AddUserAsync("ann", "secret");

        List<string> named = [];
        var mirror = new UserMirror(calls, new UserCalls(to, "target"), "");
        Assert.That(
            async () => await mirror.CopyAsync(async user =>
            {
                named.Add(user);
                await source.KillAsync();
            }),
            Throws.TypeOf<MirrorException>());
        Assert.That(named, Is.EqualTo(new[] { "ann" }));
        Assert.That(await new UserCalls(to, "target").ListUsersAsync(), Is.EqualTo(named));
    }

    [TestCase("admin")]
    [TestCase("root", "--user", "root:secret")]
    public void Self_WithACertificate_IsItsNameUnlessThereIsAUser(string self, params string[] user)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=admin,O=ops", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
        string file = Path.Combine(_directory, "admin.pem");
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        var flags = new ServerFlags("");
        var command = new Command("mirror");
        flags.AddTo(command);
        Assert.That(flags.Read(command.Parse(["--cert", file, .. user]), "a:1").Self, Is.EqualTo(self));
    }

    private async Task<KeelsonProcess> StartAsync(string name)
    {
        KeelsonProcess server = KeelsonProcess.Start(
            "store", "--data-dir", Path.Combine(_directory, name), "--listen-client-urls", AddressOf(name),
            "--advertise-client-urls", "http://127.0.0.1:1");
        await server.WaitForLineAsync("ready to serve client requests");
        return server;
    }

    private Task<ServerConnection> ConnectAsync(string name) =>
        new ServerAddress([new Uri(AddressOf(name))], new()).ConnectAsync(CancellationToken.None);

    private string AddressOf(string name) => $"unix://{Path.Combine(_directory, name)}.socket";
}
