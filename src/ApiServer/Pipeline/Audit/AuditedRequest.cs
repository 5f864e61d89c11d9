using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>A request that the policy records, from its arrival to its end.</summary>
/// <param name="info">What the request asks for.</param>
/// <param name="rule">The first of the policy's that matches.</param>
internal sealed class AuditedRequest(HttpContext http, RequestInfo info, AuditRule rule)
{
    public HttpContext Http => http;

    public RequestInfo Info => info;

    public AuditRule Rule => rule;

    /// <summary>
    /// The request's bodies, and errors that may quote them, are never recorded, whatever the policy says.
    /// </summary>
    public bool IsSecret => IsSecretOf(info);

    public AuditLevel Level => LevelOf(info, rule);

    public AuditNotes Notes { get; } = new(
        wantsRequest: LevelOf(info, rule) >= AuditLevel.Request,
        wantsResponse: LevelOf(info, rule) == AuditLevel.RequestResponse && info.Verb != "watch");

    /// <summary>Whose credentials the request has; null if they were refused.</summary>
    public required UserInfo? User { get; init; }

    public required DateTimeOffset Received { get; init; }

    public UserInfo? Impersonated { get; set; }

    /// <summary>0 until the response begins.</summary>
    public int Code { get; set; }

    private static bool IsSecretOf(RequestInfo info) =>
        info is { Group: "", Resource: "secrets" } or { Group: "", Resource: "serviceaccounts", Subresource: "token" }
            or { Group: "authentication.k8s.io", Resource: "tokenreviews" };

    private static AuditLevel LevelOf(RequestInfo info, AuditRule rule) =>
        IsSecretOf(info) ? AuditLevel.Metadata : rule.Level!.Value;
}
