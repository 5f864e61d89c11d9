using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Controllers.Tests.Certificates;
using Keelson.Controllers.Tests.Tokens;
using Keelson.Controllers.Tests.World;
using Keelson.Controllers.Tokens;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.RbacV1;

namespace Keelson.Controllers.Tests;

/// <summary>
/// Goal: what the controllers issue, with the rights of their own roles, logs in at the API server for as long as it
/// should.
/// </summary>
[Category("Long")]
public sealed class CredentialTests
{
    private TestCluster _cluster = null!;

    private ApiClient Admin => _cluster.Client;

    [OneTimeSetUp]
    public async Task StartAsync() => _cluster = await TestCluster.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _cluster.DisposeAsync();

    [Test]
    public async Task NodeWithABootstrapToken_GetsACertificate_ThatLogsIn()
    {
        const string Token = "abcdef.0123456789abcdef";
        await _cluster.CreateAsync(Samples.Read<ConfigMap>("cluster-info", "'data':{'kubeconfig':'a'}"), "kube-public");
        Secret secret = await _cluster.CreateAsync(
            TokenPlanTests.Bootstrap("auth-extra-groups", "system:bootstrappers:new"), "kube-system");
        Assert.That(
            await WhoAsync(Token),
            Is.EqualTo("system:bootstrap:abcdef system:bootstrappers system:bootstrappers:new system:authenticated"));
        Assert.That(await WhoAsync("abcdef.0123456789abcdee"), Is.Null);
        await TestCluster.UntilAsync("a signature", async () =>
            (await Admin.GetAsync<ConfigMap>("kube-public", "cluster-info")).Data!.Count == 2);

        await BindAsync("system:node-bootstrapper");
        await BindAsync("system:certificates.k8s.io:certificatesigningrequests:nodeclient");
        CertificateSigningRequest request = await Connect(Token).CreateAsync(RequestSamples.Request(
            "kube-apiserver-client-kubelet", RequestSamples.Node, "digital signature,client auth"));
        await TestCluster.UntilAsync("a certificate", async () =>
            (request = await Admin.GetAsync<CertificateSigningRequest>("", "asked")).Status.Certificate is not null);
        using var issued = X509Certificate2.CreateFromPem(
            Encoding.ASCII.GetString(request.Status.Certificate!), RequestSamples.Key.ExportPkcs8PrivateKeyPem());
        Assert.That(await WhoAsync(null, issued), Is.EqualTo("system:node:a system:nodes system:authenticated"));

        secret.Data!["auth-extra-groups"] = "system:masters"u8.ToArray();
        secret = await Admin.UpdateAsync(secret);
        Assert.That(await WhoAsync(Token), Is.Null, "no other groups than those of bootstrappers");
        secret.Data!.Remove("auth-extra-groups");
        secret.Data["expiration"] = "2020-01-01T00:00:00Z"u8.ToArray();
        await Admin.UpdateAsync(secret);
        Assert.That(await WhoAsync(Token), Is.Null);
        await TestCluster.UntilAsync("the end of token and signature", async () =>
            await Admin.FindAsync<Secret>("kube-system", secret.Metadata.Name) is null
            && (await Admin.GetAsync<ConfigMap>("kube-public", "cluster-info")).Data!.Count == 1);
    }

    [Test]
    public async Task TokenInASecret_LogsIn_WhileSecretAndAccountExist([Values("secret", "account", "mark")] string end)
    {
        ServiceAccount account =
            await _cluster.CreateAsync(Samples.Read<ServiceAccount>("robot", "'secrets':[{'name':'token'}]"), end);
        Secret secret = TokenPlanTests.OfAccount("robot");
        secret.Metadata.Namespace = end;
        await Admin.CreateAsync(secret);
        await TestCluster.UntilAsync("a token", async () =>
            (secret = await Admin.GetAsync<Secret>(end, "token")).Data is not null);
        string token = Encoding.ASCII.GetString(secret.Data!["token"]);
        Assert.That(
            await WhoAsync(token), Does.StartWith($"system:serviceaccount:{end}:robot system:serviceaccounts "));
        secret = await Admin.GetAsync<Secret>(end, "token");
        Assert.That(secret.Metadata.Labels, Does.ContainKey("kubernetes.io/legacy-token-last-used"));

        secret.Metadata.Labels!["kubernetes.io/legacy-token-invalid-since"] = "2020-01-01";
        await (end == "mark" ? Admin.UpdateAsync(secret) : Admin.DeleteAsync(end == "secret" ? secret : account));
        Assert.That(await WhoAsync(token), Is.Null);
        await TestCluster.UntilAsync("nothing is left", async () => end switch
        {
            "account" => await Admin.FindAsync<Secret>(end, "token") is null,
            "secret" => (await Admin.GetAsync<ServiceAccount>(end, "robot")).Secrets is null or [],
            _ => true,
        });
    }

    [Test]
    public async Task TokenThatAnotherKeySigned_DoesNotLogIn_EvenFromItsSecret()
    {
        ServiceAccount account = await _cluster.CreateAsync(Samples.Read<ServiceAccount>("robot", ""), "default");
        using var key = RSA.Create(2048);
        var secret =
            (Secret)new TokenSecretPlan(key, "").Of(TokenPlanTests.OfAccount("robot"), account).Writes[0].Target;
        await Admin.CreateAsync(secret);
        Assert.That(await WhoAsync(Encoding.ASCII.GetString(secret.Data!["token"])), Is.Null);
    }

    private Task<ClusterRoleBinding> BindAsync(string role) => Admin.CreateAsync(new ClusterRoleBinding
    {
        Metadata = new() { Name = $"new-{role}" },
        RoleRef = new() { ApiGroup = ClusterRole.Definition.Group, Kind = "ClusterRole", Name = role },
        Subjects = [new() { Kind = "Group", Name = "system:bootstrappers:new" }],
    });

    private ApiClient Connect(string? token, X509Certificate2? certificate = null) =>
        _cluster.Server.ConnectWith(token, certificate);

    /// <summary>Name and groups; null if the server does not know the client.</summary>
    private async Task<string?> WhoAsync(string? token, X509Certificate2? certificate = null)
    {
        try
        {
            UserInfo user = (await Connect(token, certificate).CreateAsync(new SelfSubjectReview())).Status.UserInfo;
            return string.Join(' ', user.Groups!.Prepend(user.Username));
        }
        catch (ApiException refusal) when (refusal.Code == 401)
        {
            return null;
        }
    }
}
