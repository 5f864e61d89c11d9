using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Goal: a peer's certificate that has only host names is accepted only from one of those hosts.</summary>
internal sealed class CertificateAddressTests
{
    [TestCase("localhost", "127.0.0.1", null)]
    [TestCase("*.example.test LOCALHOST", "::ffff:127.0.0.1", null)]
    [TestCase("*.example.test", "127.0.0.1", "certificate of CN=peer is valid for *.example.test, not 127.0.0.1")]
    [TestCase("*.host", "127.0.0.1", "certificate of CN=peer is valid for *.host, not 127.0.0.1")]
    public async Task HostNames_AreComparedWithTheAddress(string hosts, string address, string? error)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach(hosts.Split(' '), names.AddDnsName);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate =
            request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));

        Assert.That(
            await CertificateAddress.FindErrorAsync(certificate, IPAddress.Parse(address), default), Is.EqualTo(error));
    }
}
