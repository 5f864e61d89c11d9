using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Objects.Schemas;
using Keelson.Validation.Apiextensions;

namespace Keelson.ApiServer.Extensions.CustomResources;

/// <summary>What the server keeps of a definition.</summary>
/// <param name="Outline">The definition without what is large: schemas, annotations and managedFields.</param>
/// <param name="Revision">The revision of the definition's last change.</param>
internal sealed record ServedDefinition(CustomResourceDefinition Outline, Revision Revision)
{
    private static readonly HashSet<(string, string)> BuiltIn =
        [.. Scheme.Kinds.Select(static kind => (kind.Group, kind.Plural))];

    public string Name => Outline.Metadata.Name;

    public bool IsDeleted => Outline.Metadata.DeletionTimestamp is not null;

    public bool OverlapsBuiltIn => BuiltIn.Contains((Outline.Spec.Group, Outline.Spec.Names.Plural));

    public bool IsInstalling => IsBeingInstalled(Outline);

    /// <summary>Null for a group that needs none.</summary>
    public ApiApproval? Approval { get; private init; }

    /// <inheritdoc cref="StructuralRules.ViolationsOf"/>
    public string Violations { get; private init; } = "";

    /// <summary>
    /// Null until the kind is being installed, and for one that would take the place of a built-in kind.
    /// </summary>
    public CustomVersions? Versions { get; private init; }

    /// <summary>One kind for each served version.</summary>
    public IReadOnlyList<ServedKind> Kinds { get; private init; } = [];

    /// <param name="definition">Becomes the outline.</param>
    /// <param name="revision">The revision of the definition's last change.</param>
    /// <param name="before">
    /// The previous definition's kinds stay, and their watches with them, if only the status has changed.
    /// </param>
    /// <param name="compiler">Shares parts of schemas between definitions.</param>
    /// <param name="services">For conversions.</param>
    public static ServedDefinition Of(
        CustomResourceDefinition definition,
        Revision revision,
        ServedDefinition? before,
        SchemaCompiler compiler,
        DefinitionServices services)
    {
        var served = new ServedDefinition(definition, revision)
        {
            Approval = ApiApproval.Of(definition),
            Violations = StructuralRules.ViolationsOf(definition.Spec),
        };
        if (before is { Versions: not null } && IsUnchanged(before.Outline, definition)
            && (!before.IsInstalling || CanServe(definition)))
        {
            served = served with { Versions = before.Versions, Kinds = before.Kinds };
        }
        else if (CanServe(definition))
        {
            CustomVersions versions = Compile(definition, compiler, services);
            served = served with { Versions = versions, Kinds = [.. ListKinds(definition.Spec, versions)] };
        }

        foreach (ServedKind kind in served.Kinds)
        {
            kind.Phase = served.IsInstalling ? KindPhase.Installing
                : DefinitionConditions.IsTrue(definition, DefinitionConditions.Terminating) ? KindPhase.Terminating
                : KindPhase.Established;
        }

        (definition.Metadata.Annotations, definition.Metadata.ManagedFields) = (null, null);
        definition.Spec.Versions?.ForEach(static version => version.Schema = null);
        return served;
    }

    public static ServedKind KindOf(KindDescription version, CustomVersions versions, string deprecation = "") =>
        new(version, CustomObjectStrategy.Of(version))
        {
            Codec = new CustomStorageCodec(version, versions),
            Deprecation = deprecation,
        };

    private static bool IsBeingInstalled(CustomResourceDefinition definition) =>
        DefinitionConditions.Find(definition, DefinitionConditions.Established) is
        { Status: "False", Reason: DefinitionConditions.Installing };

    private static bool IsUnchanged(CustomResourceDefinition before, CustomResourceDefinition now) =>
        (before.Metadata.Uid, before.Metadata.Generation) == (now.Metadata.Uid, now.Metadata.Generation)
        && before.Status.AcceptedNames.DeepEquals(now.Status.AcceptedNames);

    /// <summary>
    /// Clients that wait only for NamesAccepted find the kind served (pkg/apiserver/customresource_handler.go).
    /// Accepted names are checked again: anyone who may write a definition's status can claim any name in it.
    /// </summary>
    private static bool CanServe(CustomResourceDefinition definition) =>
        (DefinitionConditions.IsTrue(definition, DefinitionConditions.Established) || IsBeingInstalled(definition))
        && definition.Status.AcceptedNames is { Kind.Length: > 0, ListKind.Length: > 0, Plural: var plural }
        && definition.Metadata.Name == $"{plural}.{definition.Spec.Group}"
        && !BuiltIn.Contains((definition.Spec.Group, plural))
        && definition.Spec.Versions is { } all && all.Exists(static version => version.Storage)
        && all.DistinctBy(static version => version.Name).Count() == all.Count;

    private static CustomVersions Compile(
        CustomResourceDefinition definition, SchemaCompiler compiler, DefinitionServices services)
    {
        KindDescription[] all =
            [.. definition.Spec.Versions!.Select(version => CustomKinds.Describe(definition, version, compiler))];
        KindDescription storage = all[definition.Spec.Versions!.FindIndex(static version => version.Storage)];
        return new CustomVersions(all.ToDictionary(static kind => kind.ApiVersion), storage)
        {
            Converter = definition.Spec.Conversion is { Strategy: "Webhook", Webhook.ClientConfig: not null } conversion
                ? new WebhookConverter(conversion.Webhook, services)
                : null,
        };
    }

    private static IEnumerable<ServedKind> ListKinds(CustomResourceDefinitionSpec spec, CustomVersions versions) =>
        spec.Versions!.Where(static version => version.Served).Select(version => KindOf(
            versions.All[$"{spec.Group}/{version.Name}"],
            versions,
            !version.Deprecated ? "" : version.DeprecationWarning ?? DescribeDeprecation(spec, version.Name)));

    /// <summary>Names the best newer version, if there is one.</summary>
    private static string DescribeDeprecation(CustomResourceDefinitionSpec spec, string version)
    {
        string best = spec.Versions!.Where(static other => other is { Served: true, Deprecated: false })
            .Select(static other => other.Name).Prepend(version).MaxBy(VersionOrder.Rank)!;
        return $"{spec.Group}/{version} {spec.Names.Kind} is deprecated"
            + (best == version ? "" : $"; use {spec.Group}/{best} {spec.Names.Kind}");
    }
}
