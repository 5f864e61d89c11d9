using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Certificates;

namespace Keelson.ApiServer.Tests;

/// <summary>Goal: a server has good certificates at each start.</summary>
public sealed class CertificateFilesTests
{
    [Test]
    public void Certificate_WhoseRenewalWasInterrupted_IsRenewed()
    {
        string directory = Directory.CreateTempSubdirectory("keelson-pki-").FullName;
        try
        {
            using var files = new CertificateFiles(directory, TimeProvider.System);
            string path = Path.Combine(directory, "pki", "admin");
            string oldKey = Load(files, $"{path}.key");
            File.Delete($"{path}.key");
            string newKey = Load(files, $"{path}.key");
            File.WriteAllText($"{path}.key", oldKey);
            Assert.That(Load(files, $"{path}.key"), Is.Not.EqualTo(oldKey).And.Not.EqualTo(newKey));
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Test]
    public void Authority_WithoutItsKey_IsKeptBesideTheNewOne()
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("keelson-pki-");
        string folder = directory.CreateSubdirectory("pki").FullName;
        File.WriteAllText(Path.Combine(folder, "client-ca.crt"), "mine");
        new CertificateFiles(directory.FullName, TimeProvider.System).Dispose();
        string[] kept = [.. Directory.GetFiles(folder, "client-ca.crt*").Select(File.ReadAllText)];
        directory.Delete(recursive: true);
        Assert.That(kept, Has.Length.EqualTo(2).And.Member("mine"));
    }

    /// <returns>The key that the files have then.</returns>
    private static string Load(CertificateFiles files, string key)
    {
        using X509Certificate2 admin = files.LoadAdmin();
        Assert.That(admin.HasPrivateKey, Is.True);
        return File.ReadAllText(key);
    }
}
