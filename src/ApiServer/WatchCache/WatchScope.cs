using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// The objects of a kind that can concern a watch, as far as an index tells: those below a prefix, the one with a key,
/// or those of a node. The watch's selectors choose among them.
/// </summary>
/// <param name="Value">A prefix, which ends with a slash; a key; or the name of a node.</param>
internal readonly record struct WatchScope(string Value, bool IsNode = false)
{
    /// <summary>For a whole kind: the part of its objects whose changes count. A kind has at most one view.</summary>
    public Func<StoredObject, StoredObject>? View { get; init; }

    /// <summary>Whether the scope gets few of the kind's events, however many there are.</summary>
    public bool IsNarrow => IsNode || View is not null || !Value.EndsWith('/');

    /// <summary>The narrowest scope that covers a request.</summary>
    public static WatchScope Of(KindDescription kind, string ns, SelectionPredicate selection) =>
        selection.Name is { Length: > 0 } name && (ns.Length > 0 || !kind.IsNamespaced)
            ? new(ObjectKeys.PrefixOf(kind, ns) + name)
        : selection.ValueOf(NodeFieldOf(kind)) is { } node ? new(node, IsNode: true)
        : new(ObjectKeys.PrefixOf(kind, ns));

    /// <summary>
    /// Whether the scope has the object before or after an event. <see cref="ScopeMap{T}"/> asks many.
    /// </summary>
    public bool Has(StoreEvent storeEvent, SelectorIndex index) =>
        IsNode ? index.NodesOf(storeEvent) is not var (before, after) || before == Value || after == Value
        : View is not null ? storeEvent.Changes(index.Kind, View)
        : Value[^1] == '/' ? storeEvent.KeyText.StartsWith(Value, StringComparison.Ordinal)
        : storeEvent.KeyText == Value;

    /// <summary>The index of spec.nodeName among the kind's selectable fields; null if it has none.</summary>
    public static int? NodeFieldOf(KindDescription kind) => kind.Custom is null
        && Array.FindIndex(kind.SelectableFields, static field => field.Name == "spec.nodeName") is >= 0 and var index
            ? index
            : null;
}
