namespace Keelson.Objects;

/// <summary>All known kinds, by their names in the API.</summary>
internal static partial class Scheme
{
    private static readonly Lazy<IReadOnlyList<KindDescription>> All = new(ListKinds);

    public static IReadOnlyList<KindDescription> Kinds => All.Value;

    /// <summary>Versions of kinds that a server has only if it is asked to, as with --runtime-config.</summary>
    internal static IReadOnlyList<KindDescription> OptInKinds => field ??= ListOptInKinds();
}
