namespace Keelson.Controllers.Deployments;

/// <summary>What is noted on Deployments and their ReplicaSets; kubectl reads it, too.</summary>
internal static class DeploymentAnnotations
{
    public const string Revision = "deployment.kubernetes.io/revision";

    /// <summary>Earlier revisions of a ReplicaSet that was rolled back to.</summary>
    public const string RevisionHistory = "deployment.kubernetes.io/revision-history";

    /// <summary>
    /// The Deployment's replicas when the ReplicaSet was last scaled. A different value means that the Deployment has
    /// been scaled since.
    /// </summary>
    public const string DesiredReplicas = "deployment.kubernetes.io/desired-replicas";

    /// <summary>The desired replicas plus the surge: the total that the ReplicaSet's size is a share of.</summary>
    public const string MaxReplicas = "deployment.kubernetes.io/max-replicas";

    /// <summary>Asks for a rollback to this revision; 0 stands for the one before the newest.</summary>
    public const string RollbackTo = WellKnown.RollbackToAnnotation;

    private static readonly HashSet<string> NotCopied = new(StringComparer.Ordinal)
    {
        WellKnown.LastAppliedAnnotation,
        Revision,
        RevisionHistory,
        DesiredReplicas,
        MaxReplicas,
        RollbackTo,
    };

    /// <summary>0 if there is none, or an invalid one.</summary>
    public static long ReadNumber(KubernetesObject value, string name) => long.TryParse(
        value.Metadata.Annotations?.GetValueOrDefault(name), NumberStyles.AllowLeadingSign,
        CultureInfo.InvariantCulture, out long number) ? number : 0;

    /// <summary>Annotations meant for users, such as the change cause.</summary>
    public static IEnumerable<KeyValuePair<string, string>> ToCopy(KubernetesObject value) =>
        (value.Metadata.Annotations ?? []).Where(static annotation => !NotCopied.Contains(annotation.Key));

    public static string Write(long number) => number.ToString(CultureInfo.InvariantCulture);
}
