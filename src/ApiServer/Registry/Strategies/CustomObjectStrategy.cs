using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;
using Keelson.Validation.Apiextensions;
using Keelson.Validation.Warnings;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// The objects of one version of a custom kind (apiextensions-apiserver, pkg/registry/customresource). Without the
/// subresource, "status" is a field like any other.
/// </summary>
internal sealed class CustomObjectStrategy : ObjectStrategy
{
    private const string Status = "status";

    private static readonly CustomObjectStrategy WithStatus = new(hasStatus: true);
    private static readonly CustomObjectStrategy WithoutStatus = new(hasStatus: false);

    private readonly bool _hasStatus;

    private CustomObjectStrategy(bool hasStatus)
    {
        _hasStatus = hasStatus;
        AllowsUnconditionalUpdate = false;
        HasGeneration = true;
    }

    public static CustomObjectStrategy Of(KindDescription kind) =>
        kind.Subresources.Contains(Status) ? WithStatus : WithoutStatus;

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        if (_hasStatus)
        {
            SetStatus(value, from: null);
        }
    }

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        if (_hasStatus)
        {
            SetStatus(value, before);
        }
    }

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        KubernetesObject after = before.Clone();
        after.Metadata.ManagedFields = value.Metadata.ManagedFields;
        SetStatus(after, value);
        return after;
    }

    public override IReadOnlyList<FieldFault> Check(
        KubernetesObject value, KubernetesObject? before, WriteRequest request) => CustomObjectRules.Check(
        (CustomObject)value,
        (CustomObject?)before,
        request.Subresource == Status,
        request.Features,
        text => request.Warnings?.Add(text));

    public override IEnumerable<string> WarnOnCreate(KubernetesObject value) =>
        DefinitionWarnings.OfFinalizers(value.Metadata.Finalizers ?? []);

    /// <summary>A removed status is defaulted at once; upstream defaults it when it reads the object.</summary>
    private static void SetStatus(KubernetesObject value, KubernetesObject? from)
    {
        Dictionary<string, DocumentNode> members = ((CustomObject)value).Content.Members;
        if ((from as CustomObject)?.Content.Find(Status) is { } status)
        {
            members[Status] = status;
        }
        else if (members.Remove(Status))
        {
            ObjectDefaults.Apply(value);
        }
    }
}
