using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Controllers.Certificates;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CertificatesV1;
using static Keelson.Controllers.Tests.Certificates.RequestSamples;

namespace Keelson.Controllers.Tests.Certificates;

/// <summary>Goal: only what is approved and fits its signer is signed, and only with what was checked.</summary>
public sealed class CertificatePlanTests
{
    private const string Client = "kube-apiserver-client";
    private const string NodeClient = "kube-apiserver-client-kubelet";
    private const string NodeServer = "kubelet-serving";
    private const string OfClient = "digital signature,client auth";
    private const string OfServer = "digital signature,key encipherment,server auth";

    private const string Ed25519Request = """
        -----BEGIN CERTIFICATE REQUEST-----
        MIGNMEECAQAwDjEMMAoGA1UEAwwDYW5uMCowBQYDK2VwAyEAVu8bIQIspsZiWFNS
        4jARluErBzhbQ7pZiYQczZBtamygADAFBgMrZXADQQDVudXtGpEHbebeNE2UIFwn
        an/Usi9+TjrhHi5krSX3cROYfCBaMYoNuLbMZOfHa6lf+leJ9et+/Hj3MDmENUkD
        -----END CERTIFICATE REQUEST-----
        """;

    private static readonly X509Certificate2 CA =
        new CertificateRequest("CN=authority", RSA.Create(2048), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(Samples.Now.AddDays(-1), Samples.Now.AddDays(400));

    private static readonly SigningAuthorities Signers =
        new() { ApiServerClients = CA, NodeClients = CA, NodeServers = CA };

    [TestCase(Client, "CN=ann", "client auth", "", null)]
    [TestCase(Client, "CN=ann", "client auth,cert sign", "", "invalid usage for client certificate: cert sign")]
    [TestCase(Client, "CN=ann", "digital signature", "", "missing required usage for client certificate: client auth")]
    [TestCase(NodeClient, Node, OfClient, "", null)]
    [TestCase(NodeClient, Node + ", O=system:masters", OfClient, "", "subject organization is not system:nodes")]
    [TestCase(NodeClient, "CN=ann, O=system:nodes", OfClient, "",
        "subject common name does not begin with system:node:")]
    [TestCase(NodeClient, Node, OfClient, "a.example", "DNS subjectAltNames are not allowed")]
    [TestCase(NodeClient, Node, OfServer, "", "usages did not match [client auth digital signature key encipherment]")]
    [TestCase(NodeServer, Node, OfServer, "a.example", null)]
    [TestCase(NodeServer, Node, OfServer, "a@a.example", "DNS or IP subjectAltName is required")]
    public void ApprovedRequest_IsSignedOrFails_Once(
        string signer, string subject, string usages, string host, string? error)
    {
        CertificateSigningRequest next = Sign(Request(signer, subject, usages, host).With("Approved"));
        Assert.Multiple(() =>
        {
            Assert.That(
                next.Status.Conditions!.Find(static condition => condition.Type == "Failed")?.Message,
                Is.EqualTo(error));
            Assert.That(next.Status.Certificate is null, Is.EqualTo(error is not null));
            Assert.That(SigningPlan.Of(next, Signers, Samples.Now).Writes, Is.Empty);
        });
    }

    [TestCase(Client, "")]
    [TestCase(Client, "Denied")]
    [TestCase(Client, "Approved Failed")]
    [TestCase("legacy-unknown", "Approved")]
    public void OtherRequest_IsLeftAlone(string signer, string conditions) => Assert.That(
        SigningPlan.Of(Request(signer, "CN=ann", OfClient).With(conditions), Signers, Samples.Now).Writes, Is.Empty);

    [Test]
    public void RequestWithAnEd25519Key_IsSigned()
    {
        CertificateSigningRequest request = Request(Client, "CN=ann", OfClient).With("Approved");
        request.Spec.Request = Encoding.ASCII.GetBytes(Ed25519Request);
        using X509Certificate2 issued = Read(Sign(request));
        Assert.That((issued.Subject, issued.GetKeyAlgorithm()), Is.EqualTo(("CN=ann", "1.3.101.112")));
    }

    [Test]
    public void RequestThatItsKeyDidNotSign_Fails([Values] bool isEd25519)
    {
        CertificateSigningRequest request = Request(Client, "CN=ann", OfClient).With("Approved");
        string pem = isEd25519 ? Ed25519Request : Encoding.ASCII.GetString(request.Spec.Request!);
        byte[] bytes = Convert.FromBase64String(pem[PemEncoding.Find(pem).Base64Data]);
        bytes[bytes.AsSpan().IndexOf("ann"u8)] = (byte)'i';
        request.Spec.Request = Encoding.ASCII.GetBytes(PemEncoding.WriteString("CERTIFICATE REQUEST", bytes));
        Assert.That(Sign(request).Status.Conditions![^1].Message, Is.EqualTo("the request was not signed by its key"));
    }

    [Test]
    public void Certificate_SaysWhatWasChecked_AndNoMore()
    {
        using X509Certificate2 issued =
            Read(Sign(Request(NodeServer, $"{Node}, CN=first, T=king", OfServer, "a.example")
            .With("Approved")));
        X509ExtensionCollection extensions = issued.Extensions;
        Assert.Multiple(() =>
        {
            Assert.That((issued.Subject, issued.Issuer), Is.EqualTo((Node, "CN=authority")));
            Assert.That(issued.MatchesHostname("a.example"));
            Assert.That(extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority, Is.False);
            Assert.That(
                extensions.OfType<X509EnhancedKeyUsageExtension>().Single().EnhancedKeyUsages[0].Value,
                Is.EqualTo("1.3.6.1.5.5.7.3.1"));
        });
    }

    [TestCase(null, 0, (365 * 24 * 60) - 5)]
    [TestCase(600, 0, 10)]
    [TestCase(int.MaxValue, 0, (365 * 24 * 60) - 5)]
    [TestCase(null, 399, 24 * 60)]
    public void Certificate_EndsAsAskedFor_ButNotAfterItsAuthority(int? seconds, int daysLater, int minutes)
    {
        CertificateSigningRequest request = Request(Client, "CN=ann", OfClient).With("Approved");
        request.Spec.ExpirationSeconds = seconds;
        DateTimeOffset now = Samples.Now.AddDays(daysLater);
        using X509Certificate2 issued =
            Read((CertificateSigningRequest)SigningPlan.Of(request, Signers, now).Writes.Single().Target);
        Assert.That(
            (new DateTimeOffset(issued.NotBefore), new DateTimeOffset(issued.NotAfter)),
            Is.EqualTo((now.AddMinutes(-5), now.AddMinutes(minutes))));
        Assert.That(SigningPlan.Of(request, Signers, Samples.Now.AddDays(400)).Writes, Is.Empty);
    }

    [TestCase(NodeClient, Node, "system:node:a", "selfnodeclient", true)]
    [TestCase(NodeClient, Node, "system:node:a", "nodeclient", true)]
    [TestCase(NodeClient, Node, "system:node:b", "selfnodeclient", false)]
    [TestCase(NodeClient, Node, "system:bootstrap:abcdef", "nodeclient", true)]
    [TestCase(NodeClient, "CN=ann", "ann", "nodeclient", false)]
    [TestCase(Client, Node, "system:node:a", "nodeclient", false)]
    public void NodeClient_IsApproved_ByTheRightOfItsAuthor(
        string signer, string subject, string user, string right, bool isApproved)
    {
        CertificateSigningRequest request = Request(signer, subject, OfClient);
        request.Spec.Username = user;
        Plan plan = ApprovalPlan.Of(request, Samples.Now);
        bool hasAsked = plan.Query is not null;
        while (plan.Query is ServerQuery.Access { Review: var review } question)
        {
            plan = question.Then(review.User == user && review.ResourceAttributes!.Subresource == right);
        }

        Assert.That(plan.Writes is [Write.UpdateApproval], Is.EqualTo(isApproved));
        Assert.That(plan.RequeueAfter, Is.EqualTo(hasAsked && !isApproved ? TimeSpan.FromMinutes(1) : null));
        Assert.That(
            plan.Writes.Select(static write => ApprovalPlan.Of((CertificateSigningRequest)write.Target, Samples.Now)),
            Is.All.SameAs(Plan.Nothing));
    }

    [TestCase("", null, (24 * 60) - 1)]
    [TestCase("Denied", null, 60)]
    [TestCase("Approved Failed", null, 60)]
    [TestCase("Approved", null, null)]
    [TestCase("Approved", 7200, 60)]
    [TestCase("Approved", 600, 10)]
    public void OldRequest_IsDeleted(string conditions, int? issuedFor, int? minutes)
    {
        CertificateSigningRequest request = Request(Client, "CN=ann", OfClient).With(conditions);
        request.Spec.ExpirationSeconds = issuedFor;
        if (issuedFor is not null)
        {
            request = Sign(request);
        }

        Plan plan = OldRequestPlan.Of(request, Samples.Now);
        Assert.That((plan.Writes.Count, (int?)plan.RequeueAfter?.TotalMinutes), Is.EqualTo((0, minutes)));
        plan = OldRequestPlan.Of(request, Samples.Now.AddMinutes(minutes ?? 10_000));
        Assert.That(plan.Writes is [Write.Delete], Is.EqualTo(minutes is not null));
    }

    private static CertificateSigningRequest Sign(CertificateSigningRequest request) =>
        (CertificateSigningRequest)SigningPlan.Of(request, Signers, Samples.Now).Writes.Single().Target;

    private static X509Certificate2 Read(CertificateSigningRequest request) =>
        X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(request.Status.Certificate!));
}
