using System.Collections.Concurrent;
using Keelson.Objects.MetaV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>Data that a request's handlers collect for its audit events. Only audited requests have it.</summary>
/// <param name="wantsRequest">The events have the request's body.</param>
/// <param name="wantsResponse">The events have the response's body.</param>
internal sealed class AuditNotes(bool wantsRequest, bool wantsResponse)
{
    /// <summary>The annotation that says that something was left out for its size.</summary>
    public const string TruncatedKey = "audit.k8s.io/truncated";

    /// <summary>Webhooks are called in parallel.</summary>
    private readonly ConcurrentDictionary<string, string> _annotations = new(StringComparer.Ordinal);

    private readonly ConcurrentQueue<string> _policyFailures = new();

    public bool WantsRequest => wantsRequest;

    public bool WantsResponse => wantsResponse;

    /// <summary>The identity of the object in the request's body, as it was sent.</summary>
    public (string Name, string Uid, string Version) Sent { get; private set; } = ("", "", "");

    /// <summary>JSON; null if there is none, or none is wanted.</summary>
    public byte[]? Request { get; private set; }

    /// <inheritdoc cref="Request"/>
    public byte[]? Response { get; set; }

    /// <summary>Null unless the response is one.</summary>
    public Status? Status { get; private set; }

    public IEnumerable<KeyValuePair<string, string>> Annotations => _policyFailures.IsEmpty ? _annotations
        : _annotations.Append(new(
            "validation.policy.admission.k8s.io/validation_failure",
            $"[{string.Join(',', _policyFailures.Distinct())}]"));

    public static AuditNotes? Of(HttpContext http) => http.Features.Get<AuditNotes>();

    /// <summary>
    /// The first value of a key stays, also when a write is tried again. A malformed key, as a webhook may send, is
    /// dropped (apiserver, pkg/admission/attributes.go: checkKeyFormat).
    /// </summary>
    public void Annotate(string key, string value)
    {
        if (Names.FaultsOfQualifiedName(key).Count == 0)
        {
            _annotations.TryAdd(key, value);
        }
    }

    /// <param name="json">An object that describes it.</param>
    public void AddPolicyFailure(string json)
    {
        const int FailuresMax = 50;
        if (_policyFailures.Count < FailuresMax)
        {
            _policyFailures.Enqueue(json);
        }
    }

    public void RecordRequest(ApiDocument body)
    {
        if (body is KubernetesObject { Metadata: var one })
        {
            Sent = (one.Name, one.Uid, one.ResourceVersion);
        }

        if (wantsRequest)
        {
            // Kubernetes records the body with its defaults, and rules that watch the log rely on them.
            ApiDocument whole = body.Clone();
            ObjectDefaults.Apply(whole);
            Request = ObjectJson.ToBytes(whole);
        }
    }

    public void RecordPatch(ReadOnlySpan<byte> json) => Request = wantsRequest ? json.ToArray() : null;

    public void RecordResponse(ApiDocument body)
    {
        Status = body as Status;
        Response = wantsResponse ? ObjectJson.ToBytes(body) : null;
    }
}
