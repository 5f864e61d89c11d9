using System.Text;
using Keelson.ApiServer.Admission.Configuration;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.Rules;
using Keelson.Validation;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>
/// Adds a namespace's default tolerations to its pods, and limits their own (kubernetes,
/// plugin/pkg/admission/podtolerationrestriction).
/// </summary>
internal sealed class PodTolerationRestriction(ObjectStorage storage, TolerationConfiguration settings)
    : IAdmissionPlugin
{
    private const string DefaultsAnnotation = "scheduler.alpha.kubernetes.io/defaultTolerations";
    private const string WhitelistAnnotation = "scheduler.alpha.kubernetes.io/tolerationsWhitelist";

    private static readonly Toleration MemoryPressure =
        new() { Key = "node.kubernetes.io/memory-pressure", Operator = "Exists", Effect = "NoSchedule" };

    private readonly ObjectLookup<Namespace> _namespaces = new(storage);
    private readonly List<Toleration> _defaults = ReadSetting("default", settings.Default?.GetRawText());
    private readonly List<Toleration> _whitelist = ReadSetting("whitelist", settings.Whitelist?.GetRawText());

    public async ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (request is not { IsDelete: false, Write.Subresource: "", Value: Pod pod })
        {
            return null;
        }

        ApiResult<List<Toleration>> defaults =
            request.IsCreate ? await FindAsync(request, DefaultsAnnotation, _defaults) : new List<Toleration>();
        Toleration[] added =
            [.. defaults.Value ?? [], .. QosClass.Of(pod.Spec) == "BestEffort" ? [] : new[] { MemoryPressure }];
        if (added.Length > 0)
        {
            pod.Spec.Tolerations =
                TolerationSets.Widest([.. pod.Spec.Tolerations ?? [], .. added.Select(static one => one.Clone())]);
        }

        return defaults.Error ?? await ValidateAsync(request);
    }

    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        if (request is not { IsDelete: false, Write.Subresource: "", Value: Pod { Spec.Tolerations: [_, ..] own } })
        {
            return null;
        }

        ApiResult<List<Toleration>> found = await FindAsync(request, WhitelistAnnotation, _whitelist);
        return found.Value is [_, ..] allowed
            && !own.TrueForAll(one => allowed.Exists(wide => TolerationSets.Includes(wide, one)))
            ? StatusErrors.Unclassified("pod tolerations (possibly merged with namespace default tolerations) "
                + $"conflict with its {(allowed == _whitelist ? "cluster" : "namespace")} whitelist")
            : found.Error;
    }

    /// <summary>Null if the text is no list of tolerations. Only whole kinds have a decoder.</summary>
    private static List<Toleration>? Parse(string? json)
    {
        try
        {
            byte[] pod = Encoding.UTF8.GetBytes($$"""{"spec": {"tolerations": {{json}} } }""");
            return string.IsNullOrEmpty(json) ? [] : ((Pod)ObjectJson.Read(Pod.Definition, pod)).Spec.Tolerations ?? [];
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    private static List<Toleration> ReadSetting(string field, string? json)
    {
        List<Toleration> read = Parse(json)
            ?? throw new FormatException($"{field} of PodTolerationRestriction takes tolerations, not {json}");
        var errors = new FieldFaults();
        TolerationRules.Check(read, FieldPath.Of(field), errors);
        ConfigurationText.ThrowIfAny(errors, "configuration of PodTolerationRestriction");
        return read;
    }

    private async ValueTask<ApiResult<List<Toleration>>> FindAsync(
        AdmissionRequest request, string annotation, List<Toleration> otherwise)
    {
        ApiResult<Namespace> ns = await _namespaces.GetAsync(request, request.Write.Namespace);
        return !ns.IsOK ? ns.Error
            : ns.Value.Metadata.Annotations?.GetValueOrDefault(annotation) is not { } json ? otherwise
            : Parse(json) is { } read ? read
            : StatusErrors.Unclassified($"the namespace's annotation {annotation} is no JSON list of tolerations");
    }
}
