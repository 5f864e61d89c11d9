using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: the right to change requests for certificates does not give the right to any certificate.</summary>
public sealed class CertificateAdmissionTests
{
    private const string Requests = "/apis/certificates.k8s.io/v1/certificatesigningrequests";

    private TestApiServer _server = null!;
    private int _made;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync();
        await _server.GrantAsync("""
            clusterrole clerk
              update certificates.k8s.io: certificatesigningrequests/approval certificatesigningrequests/status
              approve certificates.k8s.io: signers named example.com/*
              sign certificates.k8s.io: signers named example.com/own
              to user:ann
            """);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("example.com/any", "approval", "Approved", 200)]
    [TestCase("kubernetes.io/kube-apiserver-client", "approval", "Approved", 403)]
    [TestCase("example.com/own", "status", "Failed", 200)]
    [TestCase("example.com/any", "status", "Failed", 403)]
    [TestCase("example.com/any", "status", null, 200)]
    public async Task Decision_NeedsTheRightForItsSigner(string signer, string part, string? condition, int code)
    {
        (_, JsonNode request) = await CreateAsync(signer, "CN=ann");
        request["status"] = JsonNode.Parse(
            condition is null ? "{}" : $$"""{"conditions":[{"type":"{{condition}}","status":"True"}]}""");
        using HttpClient ann = _server.CreateUser("ann");
        (int got, JsonNode response) =
            await ann.SendAsync(HttpMethod.Put, $"{Requests}/r{_made}/{part}", request.ToJsonString());
        Assert.That(got, Is.EqualTo(code), response.ToJsonString());
        Assert.That(response.ToJsonString().Contains("user not permitted to"), Is.EqualTo(code == 403));
    }

    [TestCase("kubernetes.io/kube-apiserver-client", "CN=ann, O=crew, O=system:masters", 403)]
    [TestCase("kubernetes.io/kube-apiserver-client", "CN=ann, O=crew", 201)]
    [TestCase("example.com/any", "CN=ann, O=system:masters", 201)]
    public async Task ClientCertificate_IsNotForMasters(string signer, string subject, int code) =>
        Assert.That((await CreateAsync(signer, subject)).Code, Is.EqualTo(code));

    [TestCase("CN=ann", "O=system:masters", 201)]
    [TestCase("O=system:masters", "CN=ann", 403)]
    public async Task Request_WithHeaders_IsReadInsteadOfTheNextBlock(string first, string second, int code)
    {
        string pem = $"{PemOf(first).Replace("-\n", "-\nA: b\n\n", StringComparison.Ordinal)}\n{PemOf(second)}";
        Assert.That((await PostAsync("kubernetes.io/kube-apiserver-client", pem)).Code, Is.EqualTo(code));
    }

    private static string PemOf(string subject)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest(subject, key, HashAlgorithmName.SHA256).CreateSigningRequestPem();
    }

    private Task<(int Code, JsonNode Body)> CreateAsync(string signer, string subject) =>
        PostAsync(signer, PemOf(subject));

    private Task<(int Code, JsonNode Body)> PostAsync(string signer, string pem)
    {
        return _server.SendAsync(HttpMethod.Post, Requests, $$"""
            {"metadata":{"name":"r{{++_made}}"},"spec":{"signerName":"{{signer}}","usages":["client auth"],
              "request":"{{Convert.ToBase64String(Encoding.ASCII.GetBytes(pem))}}"} }
            """);
    }
}
