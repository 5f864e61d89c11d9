using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Cluster;

/// <summary>Counts the pods that have an affinity term, since it also affects pods scheduled after them.</summary>
internal sealed class TermTally(AffinityTerm term, TermKind kind) : PodTally
{
    public AffinityTerm Term { get; } = term;

    public TermKind Kind { get; } = kind;

    public override bool Has(PodNeeds needs, IReadOnlyDictionary<string, string>? labelsOfSpace) =>
        TermsOf(needs, Kind).Any(Is);

    /// <summary>Equal terms of different pods are counted together.</summary>
    public bool Is(AffinityTerm other) => other == Term;

    public static AffinityTerm[] TermsOf(PodNeeds needs, TermKind kind) => kind switch
    {
        TermKind.Affinity => needs.PodAffinity.Affinity,
        TermKind.AntiAffinity => needs.PodAffinity.AntiAffinity,
        _ => needs.PodAffinity.Preferred,
    };
}
