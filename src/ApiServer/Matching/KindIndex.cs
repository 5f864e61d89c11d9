using Keelson.ApiServer.Resources;

namespace Keelson.ApiServer.Matching;

/// <summary>Finds served kinds by their names, and those that show the same objects.</summary>
internal sealed class KindIndex
{
    private readonly Dictionary<(string ApiVersion, string Kind), ServedKind> _byName = [];
    private readonly Dictionary<(string Group, string Version, string Plural), ServedKind[]> _others = [];

    public KindIndex(ServedKinds kinds)
    {
        foreach (IGrouping<(string, string), ServedKind> same in kinds.All.GroupBy(ResourceOf))
        {
            foreach (ServedKind kind in same)
            {
                KindDescription own = kind.Description;
                _byName[(own.ApiVersion, own.Name)] = kind;
                _others[(own.Group, own.Version, own.Plural)] = [.. same.Where(other => other != kind)];
            }
        }
    }

    public ServedKind? Find(string apiVersion, string kind) => _byName.GetValueOrDefault((apiVersion, kind));

    public ServedKind[] OthersOf(KindDescription kind) =>
        _others.GetValueOrDefault((kind.Group, kind.Version, kind.Plural)) ?? [];

    private static (string Group, string Plural) ResourceOf(ServedKind kind)
    {
        KindDescription stored = (kind.ViewOf("")?.Stored ?? kind).Description;
        return (stored.Group, stored.Plural);
    }
}
