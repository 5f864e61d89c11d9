using System.Security.Cryptography.X509Certificates;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Tests.Peers;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Certificates;

internal sealed class SelfSignedFilesTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>As after a crash while an expired pair is replaced.</summary>
    [TestCase("cert.pem")]
    [TestCase("key.pem")]
    public void Pair_OfWhichOneFileCouldNotBeReplaced_IsMadeAnew(string file)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-certificates-").FullName;
        Prepare(folder, Start);
        DirectoryInfo obstacle = Directory.CreateDirectory(Path.Combine(folder, $"{file}.keelson-new"));
        Assert.That(() => Prepare(folder, Start.AddYears(2)), Throws.Exception);
        obstacle.Delete();

        TransportSecurity made = Prepare(folder, Start.AddYears(2));
        using (var pair = X509Certificate2.CreateFromPemFile(made.CertificateFile, made.KeyFile))
        {
            Assert.That(pair.NotAfter, Is.GreaterThan(Start.AddYears(2).LocalDateTime));
        }

        Directory.Delete(folder, recursive: true);
    }

    [Test]
    public void Files_OfOthers_AreNotReplaced()
    {
        using var other = new CertificateFolder();
        string folder = other.PathOf("");
        File.WriteAllText(other.PathOf("key.pem.new"), "mine");
        Prepare(folder, Start);
        Assert.That(File.ReadAllText(other.PathOf("key.pem.new")), Is.EqualTo("mine"));

        File.Copy(other.AuthorityFile, other.PathOf("cert.pem"), overwrite: true);
        Prepare(folder, Start.AddYears(100));
        Assert.That(File.ReadAllText(other.PathOf("cert.pem")), Is.EqualTo(File.ReadAllText(other.AuthorityFile)));
    }

    private static TransportSecurity Prepare(string folder, DateTimeOffset now) =>
        SelfSignedFiles.Prepare(new TransportSecurity(), folder, [PeerNode.UrlOf(1)], years: 1, now);
}
