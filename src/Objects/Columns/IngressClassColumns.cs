using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Objects.Columns;

internal static class IngressClassColumns
{
    public static string Name(ObjectMeta metadata, FeatureSet features) => features.Has(Feature.DetailedColumns)
        && metadata.Annotations?.GetValueOrDefault(WellKnown.DefaultIngressClassAnnotation) == "true"
            ? $"{metadata.Name} (default)"
            : metadata.Name;

    public static string Parameters(IngressClassParametersReference? parameters) => parameters switch
    {
        null => CellText.None,
        { ApiGroup: { } group } => $"{parameters.Kind}.{group}/{parameters.Name}",
        _ => CellText.Path(parameters.Kind, parameters.Name),
    };
}
