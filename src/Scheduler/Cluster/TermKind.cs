namespace Keelson.Scheduler.Cluster;

/// <summary>The kind of a pod affinity or anti-affinity term.</summary>
internal enum TermKind
{
    /// <summary>Required affinity.</summary>
    Near,

    /// <summary>Required anti-affinity.</summary>
    Far,

    /// <summary>Preferred affinity or anti-affinity.</summary>
    Preferred,
}
