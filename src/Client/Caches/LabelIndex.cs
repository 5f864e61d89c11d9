using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;

namespace Keelson.Client.Caches;

/// <summary>
/// Finds the objects that a selector matches by reading only those with the rarest label that it requires.
/// </summary>
internal sealed class LabelIndex<T>
    where T : KubernetesObject
{
    private const string Name = "label";

    private readonly Indexer<T> _objects;

    public LabelIndex(SharedInformer<T> informer)
    {
        informer.AddIndex(Name, ValuesOf);
        _objects = informer.Indexer;
    }

    /// <param name="selector">Null matches nothing.</param>
    public IEnumerable<T> Select(string ns, LabelSelector? selector) =>
        selector is null ? [] : Select(ns, LabelSelectors.Read(selector));

    public IEnumerable<T> Select(string ns, IReadOnlyList<LabelRequirement> selector)
    {
        IEnumerable<T> candidates =
            LabelSelectors.Narrowest(selector, (label, value) => _objects.Count(Name, ValueOf(ns, label, value))) switch
            {
                null => _objects.List(ns),
                { Values: [var value], Key: var label } => _objects.ByIndex(Name, ValueOf(ns, label, value)),
                var any => any.Values.SelectMany(value => _objects.ByIndex(Name, ValueOf(ns, any.Key, value)))
                    .DistinctBy(static found => found.Metadata.Name),
            };
        return candidates.Where(candidate => LabelSelectors.MatchAll(selector, candidate.Metadata.Labels));
    }

    private static IEnumerable<string> ValuesOf(T value) =>
        value.Metadata.Labels?.Select(label => ValueOf(value.Metadata.Namespace, label.Key, label.Value)) ?? [];

    private static string ValueOf(string ns, string label, string value) => $"{ns} {label}={value}";
}
