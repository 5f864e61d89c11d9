using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.AuthorizationV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.NodeAgent.Serving;

/// <summary>
/// Decides who may use the node's port. Callers show a certificate or a token, and the API server says what they may do
/// (kubernetes, pkg/kubelet/server/auth.go; cmd/kubelet/app/auth.go).
/// </summary>
internal sealed class CallerAuthorization(AgentContext agent, Func<X509Certificate2, NodeCaller?> identify)
{
    private const string Scheme = "Bearer";

    // kubernetes, pkg/kubelet/apis/config/v1beta1/defaults.go
    private static readonly TimeSpan TokenTtl = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AllowedTtl = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan DeniedTtl = TimeSpan.FromSeconds(30);

    private readonly ResponseCache<NodeCaller?> _tokens = new(agent.Clock);
    private readonly ResponseCache<bool> _permissions = new(agent.Clock);

    /// <returns>The status code and the text of a refusal; null if the caller may go on.</returns>
    /// <exception cref="ApiException">The API server does not say.</exception>
    public async Task<(int Code, string Text)?> AuthorizeAsync(
        HttpContext context, string[] path, CancellationToken cancellation)
    {
        if (IsMaster(context))
        {
            return null;
        }

        NodeCaller? caller = await FindAsync(context, cancellation);
        if (caller is null)
        {
            return (StatusCodes.Status401Unauthorized, "Unauthorized");
        }

        // A WebSocket begins with a GET, and the right to read must not run programs in pods.
        string verb = path is ["exec" or "attach" or "portForward", ..] ? "create" : VerbOf(context.Request.Method);
        string[] subresources = SubresourcesOf(path);
        foreach (string subresource in subresources)
        {
            if (await IsAllowedAsync(caller, verb, subresource, cancellation))
            {
                return null;
            }
        }

        string asked = string.Join(' ', subresources);
        return (
            StatusCodes.Status403Forbidden,
            $"Forbidden (user={caller.Name}, verb={verb}, resource=nodes, subresource(s)=[{asked}])");
    }

    /// <summary>
    /// Whether the caller's certificate is of the group that may do everything. No API server is asked, so a master
    /// also reaches a node that has lost its cluster.
    /// </summary>
    public bool IsMaster(HttpContext context) => context.Connection.ClientCertificate is { } certificate
        && identify(certificate)?.Groups.Contains("system:masters") == true;

    /// <summary>Permission for any one of these is enough. A metrics collector thus needs no right to exec.</summary>
    private static string[] SubresourcesOf(string[] path) => path switch
    {
        ["stats" or "metrics", ..] => [path[0]],
        ["pods" or "healthz", ..] => [path[0], "proxy"],
        _ => ["proxy"],
    };

    private static string VerbOf(string method) => method switch
    {
        "POST" => "create",
        "PUT" => "update",
        "PATCH" => "patch",
        "DELETE" => "delete",
        _ => "get",
    };

    private Task<bool> IsAllowedAsync(
        NodeCaller caller, string verb, string subresource, CancellationToken cancellation)
    {
        // Length prefixes keep the concatenated fields unambiguous.
        string key = string.Concat(
            ((string[])[caller.Name, verb, subresource, .. caller.Groups])
                .Select(static part => $"{part.Length} {part}"));
        return _permissions.GetAsync(
            key,
            () => CheckAccessAsync(caller, verb, subresource, cancellation),
            static isAllowed => isAllowed ? AllowedTtl : DeniedTtl);
    }

    private async Task<NodeCaller?> FindAsync(HttpContext context, CancellationToken cancellation)
    {
        if (context.Connection.ClientCertificate is { } certificate && identify(certificate) is { } holder)
        {
            return holder;
        }

        return AuthenticationHeaderValue.TryParse(context.Request.Headers.Authorization, out var header)
            && header is { Scheme: Scheme, Parameter: { Length: > 0 } token }
                ? await _tokens.GetAsync(token, () => ReviewAsync(token, cancellation), static _ => TokenTtl)
                : null;
    }

    private async Task<NodeCaller?> ReviewAsync(string token, CancellationToken cancellation)
    {
        var review = new TokenReview { Spec = { Token = token } };
        TokenReviewStatus status = (await agent.Client.CreateAsync(review, cancellation)).Status;
        return status.Authenticated ? new NodeCaller(status.User.Username, status.User.Groups ?? []) : null;
    }

    private async Task<bool> CheckAccessAsync(
        NodeCaller caller, string verb, string subresource, CancellationToken cancellation)
    {
        var review = new SubjectAccessReview
        {
            Spec =
            {
                User = caller.Name,
                Groups = [.. caller.Groups],
                ResourceAttributes = new ResourceAttributes
                {
                    Verb = verb,
                    Version = "v1",
                    Resource = "nodes",
                    Subresource = subresource,
                    Name = agent.NodeName,
                },
            },
        };
        return (await agent.Client.CreateAsync(review, cancellation)).Status.Allowed;
    }
}
