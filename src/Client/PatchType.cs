namespace Keelson.Client;

/// <summary>How a patch says what to change.</summary>
public enum PatchType
{
    /// <summary>RFC 7386: objects are merged, lists replaced.</summary>
    Merge,

    /// <summary>Kubernetes' own: lists are merged by their keys.</summary>
    StrategicMerge,

    /// <summary>RFC 6902: a list of operations.</summary>
    Json,

    /// <summary>
    /// Server-side apply: one field manager's whole intent for the object, which is created if necessary.
    /// </summary>
    Apply,
}
