using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>Finds served kinds by their names, and those that show the same objects.</summary>
internal sealed class KindIndex
{
    private readonly Dictionary<(string ApiVersion, string Kind), ServedKind> _byName = [];
    private readonly Dictionary<(string Group, string Version, string Plural), ServedKind[]> _others = [];

    public KindIndex(ServedKinds kinds)
    {
        foreach (IGrouping<(string, string), ServedKind> same in kinds.All.GroupBy(ResourceOf))
        {
            ServedKind[] forms = [.. same, .. UnservedOf([.. same])];
            foreach (ServedKind kind in same)
            {
                KindDescription own = kind.Description;
                _byName[(own.ApiVersion, own.Name)] = kind;
                _others[(own.Group, own.Version, own.Plural)] = Array.FindAll(forms, other => other != kind);
            }
        }
    }

    public ServedKind? Find(string apiVersion, string kind) => _byName.GetValueOrDefault((apiVersion, kind));

    public ServedKind[] OthersOf(KindDescription kind) =>
        _others.GetValueOrDefault((kind.Group, kind.Version, kind.Plural)) ?? [];

    /// <summary>
    /// A rule that names a custom version keeps matching when that version is no longer served
    /// (apiextensions-apiserver, pkg/apiserver/customresource_handler.go).
    /// </summary>
    private static IEnumerable<ServedKind> UnservedOf(ServedKind[] served) => served[0].Codec
        is not CustomStorageCodec custom
        ? []
        : from version in custom.Versions.All.Values
          where Array.TrueForAll(served, kind => kind.Description.Version != version.Version)
          select new ServedKind(version, served[0].Strategy)
          {
              Codec = new CustomStorageCodec(version, custom.Versions),
          };

    private static (string Group, string Plural) ResourceOf(ServedKind kind)
    {
        KindDescription stored = (kind.ViewOf("")?.Stored ?? kind).Description;
        return (stored.Group, stored.Plural);
    }
}
