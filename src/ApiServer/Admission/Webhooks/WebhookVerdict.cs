using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.AdmissionV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>
/// What a webhook has answered (apiserver, pkg/admission/plugin/webhook: request/admissionreview.go, errors).
/// </summary>
internal sealed record WebhookVerdict
{
    public const string Stable = "admission.k8s.io/v1";
    public const string Beta = "admission.k8s.io/v1beta1";

    private const int UnavailableCode = 503;
    private const int RefusedCodeMin = 400;
    private const int CodeMax = 599;

    /// <summary>Why there is no valid response; the failure policy decides then.</summary>
    public string? Failure { get; init; }

    public StatusError? Denial { get; init; }

    /// <summary>JSON Patch, at least one operation; null for no change.</summary>
    public byte[]? Patch { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>For the audit log; the webhook's name comes before each key.</summary>
    public Dictionary<string, string>? Annotations { get; init; }

    /// <summary>For metrics.</summary>
    public int Code { get; init; } = 200;

    public static WebhookVerdict Failed(string why) => new() { Failure = why, Code = UnavailableCode };

    public static WebhookVerdict Of(WebhookReply reply, Webhook hook, string uid)
    {
        if (reply.Body is not { } body)
        {
            return Failed($"failed to call webhook: {reply.Error}") with
            {
                Code = reply.Code >= RefusedCodeMin ? Math.Min(reply.Code, CodeMax) : UnavailableCode,
            };
        }

        try
        {
            var review = (AdmissionReview)ObjectJson.Read(AdmissionReview.Definition, body);
            return Validate(review.Response, TypeMeta.Read(body), hook, uid) is { } error
                ? Failed($"received invalid webhook response: {error}")
                : Of(review.Response!, hook) with
                {
                    Warnings = review.Response!.Warnings ?? [],
                    Annotations = review.Response.AuditAnnotations,
                };
        }
        catch (ObjectFormatException exception)
        {
            return Failed($"failed to call webhook: the response is not an AdmissionReview: {exception.Message}");
        }
    }

    private static WebhookVerdict Of(AdmissionResponse response, Webhook hook)
    {
        if (!response.Allowed)
        {
            StatusError denial = Deny(hook.Name, response.Status ?? new Status());
            return new() { Denial = denial, Code = denial.Code };
        }

        if (!hook.IsMutating || response.Patch is not { Length: > 0 } patch)
        {
            return new();
        }

        try
        {
            DocumentNode operations = DocumentNode.Parse(patch);
            return operations.IsNull || JsonPatch.Read(operations).Count == 0 ? new()
                : hook.UsesBeta || response.PatchType == "JSONPatch" ? new() { Patch = patch }
                : Failed($"unsupported patch type {GoStrings.Quote(response.PatchType!)}");
        }
        catch (Exception exception) when (exception is ObjectFormatException or PatchException)
        {
            return Failed($"received undecodable patch in webhook response: {exception.Message}");
        }
    }

    private static string? Validate(AdmissionResponse? response, TypeMeta type, Webhook hook, string uid) =>
        response is null ? "webhook response was absent"
        : hook.UsesBeta ? null
        : response.Uid != uid ? $"expected response.uid=\"{uid}\", got {GoStrings.Quote(response.Uid)}"
        : type is not { ApiVersion: Stable, Kind: "AdmissionReview" }
            ? $"expected webhook response of {Stable}, Kind=AdmissionReview, got "
                + $"{(type.ApiVersion.Length > 0 ? type.ApiVersion : "/")}, Kind={type.Kind}"
        : (hook.IsMutating, response.Patch is { Length: > 0 }, response.PatchType is not null) switch
        {
            (true, true, false) => "webhook returned response.patch but not response.patchType",
            (true, false, true) => "webhook returned response.patchType but not response.patch",
            (false, true, _) => "validating webhook may not return response.patch",
            (false, _, true) => "validating webhook may not return response.patchType",
            _ => null,
        };

    private static StatusError Deny(string name, Status status)
    {
        string why = status.Message.Length > 0 ? status.Message : status.Reason;
        return new StatusError(
            status.Code > CodeMax ? 500 : Math.Max(status.Code, RefusedCodeMin),
            status.Reason,
            $"admission webhook \"{name}\" denied the request{(why.Length > 0 ? $": {why}" : " without explanation")}")
        {
            HasDetails = status.Details is not null,
            Name = status.Details?.Name ?? "",
            Group = status.Details?.Group ?? "",
            Kind = status.Details?.Kind ?? "",
            Uid = status.Details?.Uid ?? "",
            Causes = status.Details?.Causes ?? [],
            RetryAfterSeconds = Math.Max(status.Details?.RetryAfterSeconds ?? 0, 0),
        };
    }
}
