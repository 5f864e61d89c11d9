using System.Security.Cryptography;
using System.Text;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Controllers.Tokens;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Tokens;

/// <summary>Goal: tokens are made, used for signatures and removed when their secrets say so.</summary>
public sealed class TokenPlanTests
{
    private const string NameAnnotation = "kubernetes.io/service-account.name";

    private static readonly TokenSecretPlan Filler = new(RSA.Create(2048), "roots");

    /// <summary>A bootstrap token, with one value that differs from the usual.</summary>
    public static Secret Bootstrap(string key = "description", string value = "")
    {
        Dictionary<string, string> data = new()
        {
            ["token-id"] = "abcdef",
            ["token-secret"] = "0123456789abcdef",
            ["usage-bootstrap-signing"] = "true",
            ["usage-bootstrap-authentication"] = "true",
        };
        data[key] = value;
        return new Secret
        {
            Metadata = Samples.Meta("bootstrap-token-abcdef"),
            Type = "bootstrap.kubernetes.io/token",
            Data = data.ToDictionary(static pair => pair.Key, static pair => Encoding.UTF8.GetBytes(pair.Value)),
        };
    }

    public static Secret OfAccount(string account) => new()
    {
        Metadata = new() { Name = "token", Namespace = "default", Annotations = new() { [NameAnnotation] = account } },
        Type = "kubernetes.io/service-account-token",
    };

    [TestCase("description", "", true, false)]
    [TestCase("expiration", "2030-01-01T13:00:01+01:00", true, false)]
    [TestCase("expiration", "2030-01-01T12:00:00Z", false, true)]
    [TestCase("expiration", "tomorrow", false, true)]
    [TestCase("token-id", "ghijkl", false, false)]
    [TestCase("token-secret", "", false, false)]
    [TestCase("usage-bootstrap-signing", "yes", false, false)]
    public void BootstrapToken_SignsUntilItExpires(string key, string value, bool signs, bool goes)
    {
        Secret[] tokens = [Bootstrap(key, value)];
        ConfigMap map = Samples.Read<ConfigMap>(
            "cluster-info", @"'data':{'kubeconfig':'apiVersion: v1\nkind: Config\n','jws-kubeconfig-oldone':'x'}");
        map = (ConfigMap)ClusterInfoSigner.Of(map, tokens, Samples.Now).Writes.Single().Target;
        // As kube-controller-manager signs it.
        const string Signature =
            "eyJhbGciOiJIUzI1NiIsImtpZCI6ImFiY2RlZiJ9..vH_kT4yiol-nrAWgjfCYqvum5wsKETXe0S7OOp1VgnE";
        Plan cleaning = BootstrapTokenCleaner.Of(tokens[0], Samples.Now);
        Assert.Multiple(() =>
        {
            Assert.That(map.Data!.GetValueOrDefault("jws-kubeconfig-abcdef"), Is.EqualTo(signs ? Signature : null));
            Assert.That(map.Data, Has.Count.EqualTo(signs ? 2 : 1));
            Assert.That(ClusterInfoSigner.Of(map, tokens, Samples.Now).Writes, Is.Empty);
            Assert.That(cleaning.Writes is [Write.Delete], Is.EqualTo(goes));
            Assert.That(cleaning.RequeueAfter, Is.EqualTo(signs && value.Length > 0 ? TimeSpan.FromSeconds(1) : null));
        });
    }

    [Test]
    public void Secret_IsFilledOnce_WhateverItHas([Range(0, 7)] int present)
    {
        string[] keys = ["token", "namespace", "ca.crt"];
        Secret secret = OfAccount("robot");
        secret.Data = keys.Where((_, bit) => ((present >> bit) & 1) == 1)
            .ToDictionary(static key => key, static _ => "own"u8.ToArray());
        var account = new ServiceAccount { Metadata = Samples.Meta("robot") };
        secret = (Secret)Filler.Of(secret, account).Writes.Single().Target;
        string[] texts = [.. keys.Select(key => Encoding.UTF8.GetString(secret.Data![key]))];
        Assert.Multiple(() =>
        {
            Assert.That(texts[0], Does.StartWith((present & 1) == 1 ? "own" : "eyJ"));
            Assert.That(texts[1..], Is.EqualTo(new[] { (present & 2) == 2 ? "own" : "default", "roots" }));
            Assert.That(Filler.Of(secret, account).Writes, Is.Empty);
        });

        account.Metadata.Uid = "another";
        Assert.That(PlanText.Of(Filler.Of(secret, account)), Is.EqualTo("confirm robot; delete secret token"));
        Assert.That(Filler.Of(secret, null).Writes[0], Is.TypeOf<Write.ConfirmAbsence>());
    }

    [Test]
    public void DeletedSecret_LeavesItsAccount()
    {
        ServiceAccount account = Samples.Read<ServiceAccount>("robot", "'secrets':[{'name':'token'},{'name':'other'}]");
        account = (ServiceAccount)TokenSecretPlan.OfDeleted("token", account).Writes.Single().Target;
        Assert.That(account.Secrets!.Single().Name, Is.EqualTo("other"));
        Assert.That(TokenSecretPlan.OfDeleted("token", account).Writes, Is.Empty);
    }

    // Ten days before 2030-01-01 at noon.
    [TestCase("2029-01-01", null, null, false, "Patch")]
    [TestCase("2029-01-01", "2029-12-21", null, false, "Patch")]
    [TestCase("2029-01-01", "2029-12-22", null, false, null)]
    [TestCase("2029-01-01", "once", null, false, null)]
    [TestCase("2029-12-22", null, null, false, null)]
    [TestCase("never", null, null, false, null)]
    [TestCase("2029-01-01", null, null, true, null)]
    [TestCase("2029-01-01", null, "2029-12-22", false, null)]
    [TestCase("2029-01-01", null, "2029-12-21", false, "Delete")]
    [TestCase("2029-01-01", "2029-12-31", "2029-12-21", false, null)]
    public void UnusedToken_IsMarked_ThenDeleted(
        string tracked, string? used, string? invalid, bool isMounted, string? write)
    {
        Secret secret = OfAccount("robot");
        secret.Metadata.CreationTimestamp = Samples.Now.AddYears(-1);
        secret.Metadata.Labels = new[] { ("last-used", used), ("invalid-since", invalid) }
            .Where(static entry => entry.Item2 is not null)
            .ToDictionary(static entry => $"kubernetes.io/legacy-token-{entry.Item1}", static entry => entry.Item2!);
        Pod pod = Samples.Read<Pod>("user", "'spec':{'volumes':[{'name':'a','secret':{'secretName':'token'}}]}");
        var tracking = new ConfigMap { Data = new() { ["since"] = tracked } };
        Plan plan = UnusedTokenCleaner.Of(secret, isMounted ? [pod] : [], tracking, TimeSpan.FromDays(10), Samples.Now);
        Assert.That(plan.Writes.SingleOrDefault()?.GetType().Name, Is.EqualTo(write));
    }
}
