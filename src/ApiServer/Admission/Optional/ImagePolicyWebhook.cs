using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Patches;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>Asks a webhook whether a pod may use its images (kubernetes, plugin/pkg/admission/imagepolicy).</summary>
internal sealed class ImagePolicyWebhook : IAdmissionPlugin
{
    private const string Kind = "ImageReview";
    private const string Version = "v1alpha1";
    private const string AuditPrefix = "imagepolicywebhook.image-policy.k8s.io/";

    private readonly ReviewClient _client;
    private readonly ReviewCache<(ImageVerdict? Verdict, string Error)> _known;
    private readonly bool _failsOpen;

    public ImagePolicyWebhook(
        UnversionedConfiguration.ImagePolicySection settings, AccessOptions access, TimeProvider time, ILogger logger)
    {
        string kubeconfig = settings.KubeConfigFile.Length > 0 ? settings.KubeConfigFile : throw new FormatException(
            "ImagePolicyWebhook needs imagePolicy.kubeConfigFile in --admission-control-config-file");
        TimeSpan allowedFor = TimeSpan.FromSeconds(Choose("allowTTL", settings.AllowTTL, 300, 1800));
        TimeSpan deniedFor = TimeSpan.FromSeconds(Choose("denyTTL", settings.DenyTTL, 30, 1800));
        _client = new ReviewClient(access.ReadKubeconfig(kubeconfig), Version, time, logger)
        {
            FirstRetryDelay = TimeSpan.FromMilliseconds(Choose("retryBackoff", settings.RetryBackoff, 500, 300_000)),
        };
        _known = new(time, reply => reply.Verdict is { IsAllowed: true } ? (true, allowedFor)
            : (false, reply.Verdict is null ? TimeSpan.Zero : deniedFor));
        _failsOpen = settings.DefaultAllow;
    }

    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        if (request is not { IsDelete: false, Write.Subresource: "" or "ephemeralcontainers", Value: Pod pod })
        {
            return null;
        }

        byte[] review = Encoding.UTF8.GetBytes(Describe(pod, request).ToJsonString());
        (ImageVerdict? verdict, string error) = await _known.GetAsync(
            review, limit => _client.PostAsync(Kind, review, Decode, limit), request.Write.Cancellation);
        if (verdict is null && _failsOpen)
        {
            request.Write.Audit?.Annotate($"{AuditPrefix}failed-open", "true");
            (pod.Metadata.Annotations ??= [])["alpha.image-policy.k8s.io/failed-open"] = "true";
            return null;
        }

        foreach ((string key, DocumentNode value) in verdict?.Annotations?.Members ?? [])
        {
            request.Write.Audit?.Annotate(AuditPrefix + key, (value as DocumentScalar)?.Text ?? "");
        }

        return verdict switch
        {
            null => request.Forbid(error),
            { IsAllowed: true } => null,
            { Reason: "" } => request.Forbid("one or more images rejected by webhook backend"),
            _ => request.Forbid($"image policy webhook backend denied one or more images: {verdict.Reason}"),
        };
    }

    private static int Choose(string field, int given, int initial, int max) => given switch
    {
        -1 => 0,
        0 => initial,
        > 0 when given <= max => given,
        _ => throw new FormatException($"imagePolicy.{field} takes -1 to {max}, not {given}"),
    };

    private static JsonObject Describe(Pod pod, AdmissionRequest request)
    {
        IEnumerable<string> images = request.Write.Subresource.Length > 0
            ? (pod.Spec.EphemeralContainers ?? []).Select(static one => one.Image)
            : (pod.Spec.Containers ?? []).Concat(pod.Spec.InitContainers ?? []).Select(static one => one.Image);
        var spec = new JsonObject
        {
            ["containers"] = new JsonArray([.. images.Select(static image => new JsonObject { ["image"] = image })]),
            ["annotations"] = new JsonObject(
                from pair in pod.Metadata.Annotations ?? []
                where pair.Key.Contains(".image-policy.k8s.io/", StringComparison.Ordinal)
                select KeyValuePair.Create(pair.Key, (JsonNode?)pair.Value)),
            ["namespace"] = request.Write.Namespace,
        };
        return new() { ["kind"] = Kind, ["apiVersion"] = $"imagepolicy.k8s.io/{Version}", ["spec"] = spec };
    }

    private static ImageVerdict Decode(byte[] body)
    {
        var status = ((DocumentObject)DocumentNode.Parse(body)).Find("status") as DocumentObject;
        return new(
            status?.Find("allowed")?.DeepEquals(DocumentScalar.True) == true,
            status?.Find("reason") is DocumentScalar { Kind: ScalarKind.Text } reason ? reason.Text : "",
            status?.Find("auditAnnotations") as DocumentObject);
    }

    private sealed record ImageVerdict(bool IsAllowed, string Reason, DocumentObject? Annotations);
}
