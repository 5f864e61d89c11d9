using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Tests.Discovery;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Goal: a peer's certificate that has only host names is accepted only from one of those hosts.</summary>
internal sealed class CertificateAddressTests
{
    [TestCase("localhost", "127.0.0.1", null)]
    [TestCase("*.example.test LOCALHOST", "::ffff:127.0.0.1", null)]
    [TestCase("*.example.test", "127.0.0.1", "certificate of CN=peer is valid for *.example.test, not 127.0.0.1")]
    [TestCase("*.host", "127.0.0.1", "certificate of CN=peer is valid for *.host, not 127.0.0.1")]
    [TestCase("*.clients.test", "127.0.0.1", null)]
    [TestCase("*.peers.test", "127.0.0.1", null)]
    [TestCase("*.file.test", "127.0.0.1", null, "127.0.0.1 a\n127.0.0.1\tb c.file.test # d")]
    public async Task HostNames_AreComparedWithTheAddress(string hosts, string address, string? error, string file = "")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach(hosts.Split(' '), names.AddDnsName);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate =
            request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));

        using var dns = new SmallDnsServer("1.0.0.127.in-addr.arpa", ("a.clients.test", 0), ("a.peers.test", 0));
        string path = Path.GetTempFileName();
        await File.WriteAllTextAsync(path, file);

        string? found = await CertificateAddress.FindErrorAsync(
            certificate, IPAddress.Parse(address), new NameRecords(dns.EndPoint, path), default);

        File.Delete(path);
        Assert.That(found, Is.EqualTo(error));
    }

    [Test]
    public void NameServers_AreThoseOfTheResolversFile()
    {
        string path = Path.GetTempFileName();
        File.WriteAllText(path, "search a\n#nameserver 10.0.0.1\nnameserver 127.0.0.53\nnameserver\tfd00::a\n");
        string[] found = [.. NameRecords.FindServers(path).Select(static server => server.Address)];
        File.Delete(path);
        Assert.That(found, Is.EqualTo(["127.0.0.53", "fd00::a"]));
    }
}
