using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>
/// Adds a namespace's node selector to its pods, and limits their own (kubernetes,
/// plugin/pkg/admission/podnodeselector).
/// </summary>
internal sealed class PodNodeSelector(ObjectStorage storage, UnversionedConfiguration settings) : IAdmissionPlugin
{
    private const string Annotation = "scheduler.alpha.kubernetes.io/node-selector";
    private const string ClusterDefault = "clusterDefaultNodeSelector";

    private readonly ObjectLookup<Namespace> _namespaces = new(storage);

    private readonly Dictionary<string, Dictionary<string, string>> _configured =
        settings.PodNodeSelectorPluginConfig.ToDictionary(
            static pair => pair.Key,
            static pair => Parse(pair.Value) ?? throw new FormatException(
                $"podNodeSelectorPluginConfig.{pair.Key} takes labels such as a=b,c=d, not \"{pair.Value}\""));

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) => AdmitAsync(request, mayChange: true);

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => AdmitAsync(request, mayChange: false);

    /// <summary>Null if the text is no list of labels.</summary>
    private static Dictionary<string, string>? Parse(string text)
    {
        Dictionary<string, string> labels = [];
        foreach (string label in text.Length == 0 ? [] : text.Split(','))
        {
            if (label.Split('=', StringSplitOptions.TrimEntries) is not [var key, var value]
                || Names.FaultsOfQualifiedName(key).Count + Names.FaultsOfLabelValue(value).Count > 0)
            {
                return null;
            }

            labels[key] = value;
        }

        return labels;
    }

    private async ValueTask<StatusError?> AdmitAsync(AdmissionRequest request, bool mayChange)
    {
        if (request is not { IsCreate: true, Value: Pod pod })
        {
            return null;
        }

        ApiResult<Namespace> ns = await _namespaces.GetAsync(request, request.Write.Namespace);
        string? annotated = ns.Value?.Metadata.Annotations?.GetValueOrDefault(Annotation);
        var required = annotated is null ? _configured.GetValueOrDefault(ClusterDefault, []) : Parse(annotated);
        if (!ns.IsOK || required is null)
        {
            return ns.Error ?? StatusErrors.Unclassified($"invalid selector: [{annotated}]");
        }

        Dictionary<string, string> own = pod.Spec.NodeSelector ?? [];
        if (required.Any(label => own.GetValueOrDefault(label.Key, label.Value) != label.Value))
        {
            return request.Forbid("pod node label selector conflicts with its namespace node label selector");
        }

        if (mayChange && required.Count > 0)
        {
            pod.Spec.NodeSelector = own = own.UnionBy(required, static label => label.Key).ToDictionary();
        }

        return _configured.GetValueOrDefault(request.Write.Namespace) is { Count: > 0 } allowed
            && own.Any(label => allowed.GetValueOrDefault(label.Key) != label.Value)
            ? request.Forbid("pod node label selector labels conflict with its namespace whitelist")
            : null;
    }
}
