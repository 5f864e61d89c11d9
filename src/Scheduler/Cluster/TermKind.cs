namespace Keelson.Scheduler.Cluster;

/// <summary>The kind of a pod affinity or anti-affinity term.</summary>
internal enum TermKind
{
    /// <summary>Required affinity.</summary>
    Affinity,

    /// <summary>Required anti-affinity.</summary>
    AntiAffinity,

    /// <summary>Preferred affinity or anti-affinity.</summary>
    Preferred,
}
