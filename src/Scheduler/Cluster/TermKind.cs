namespace Keelson.Scheduler.Cluster;

/// <summary>The kind of a pod affinity or anti-affinity term.</summary>
internal enum TermKind
{
    /// <summary>A required term that attracts the pod to matching pods.</summary>
    Affinity,

    /// <summary>A required term that keeps the pod away from matching pods.</summary>
    AntiAffinity,

    /// <summary>Preferred affinity or anti-affinity.</summary>
    Preferred,
}
