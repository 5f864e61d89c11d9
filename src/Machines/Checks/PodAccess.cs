using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Authentication.Tokens;
using Keelson.Base.Net;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Checks;

/// <summary>Calls API servers as a pod in the namespace default does: with the CA and the token that it gets.</summary>
internal sealed class PodAccess(ApiClient admin, TimeProvider time)
{
    private const string Namespace = "default";
    private const string Authorities = "kube-root-ca.crt";

    /// <summary>The shortest that the API allows.</summary>
    private const int TokenSeconds = 600;

    /// <param name="server">As HOST:PORT.</param>
    public async Task<CheckResult> TryAsync(string server)
    {
        ((string Token, string Pem) given, QueryFailure? error) =
            await TimedQuery.RunAsync(CheckPages.Patience, time, ReadAsync);
        if (error is not null)
        {
            return CheckResult.Skip(CheckKinds.Access, error.Text);
        }

        (_, error) = await TimedQuery.RunAsync(CheckPages.Patience, time, end => CallAsync(server, given, end));
        string kind = error?.Kind == FailureKind.Unauthorized ? CheckKinds.Token : CheckKinds.Access;
        return CheckResult.Of(kind, "", error?.Text);
    }

    /// <inheritdoc cref="CheckedMachine.TokenKeys"/>
    public async Task<string[]?> ListKeysAsync(MachineLinks links, string server) => (await TimedQuery.RunAsync(
        CheckPages.Patience,
        time,
        async end => await links.ReadApiAsync(server, TokenDocuments.KeysPath, end) is { } page
            ? (JsonNode.Parse(page)?["keys"] as JsonArray)?.Select(static key => $"{key?["kid"]}").ToArray()
            : null)).Response;

    private static async Task<byte[]?> CallAsync(string server, (string Token, string Pem) given, CancellationToken end)
    {
        var trusted = new X509Certificate2Collection();
        trusted.ImportFromPem(given.Pem);
        var trust = new CertificateTrust(trusted);
        var tls = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = trust.CreatePolicy(),
            RemoteCertificateValidationCallback = (_, presented, chain, errors) =>
                trust.FindRefusal(presented, chain, errors) is { } refusal ? throw refusal : true,
        };
        using var http = new HttpClient(
            new ClusterNameHandler(new SocketsHttpHandler { SslOptions = tls }.DialDirectlyFirst()));
        http.DefaultRequestHeaders.Authorization = new("Bearer", given.Token);
        return await MachineLinks.GetAsync(http, new Uri($"https://{server}/api"), end);
    }

    private async Task<(string Token, string Pem)> ReadAsync(CancellationToken end)
    {
        var request = new ApiRequest(ApiVerb.Create, ServiceAccount.Definition)
        {
            Namespace = Namespace,
            Name = "default",
            Subresource = "token",
            Body = new TokenRequest { Spec = { ExpirationSeconds = TokenSeconds } },
            Answer = TokenRequest.Definition,
        };
        var token = (TokenRequest)await admin.Connection.SendAsync(request, end);
        ConfigMap authorities = await admin.GetAsync<ConfigMap>(Namespace, Authorities, end);
        return (token.Status.Token, authorities.Data?.GetValueOrDefault("ca.crt") ?? "");
    }
}
