using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>A request that is answered with one document.</summary>
/// <param name="Verb">What to do.</param>
/// <param name="Kind">The kind in the path.</param>
public sealed record ApiRequest(ApiVerb Verb, KindDescription Kind)
{
    /// <summary>Empty for cluster-scoped objects.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Empty for a creation, whose body has the name, and for a collection.</summary>
    public string Name { get; init; } = "";

    /// <summary>"status", for example; empty for the whole object.</summary>
    public string Subresource { get; init; } = "";

    /// <summary>Overrides the path of the kind's objects; escaped and with its query.</summary>
    public string Path { get; init; } = "";

    /// <summary>The object of a creation or an update, the options of a deletion.</summary>
    public ApiDocument? Body { get; init; }

    public PatchType PatchType { get; init; }

    /// <summary>The patch as JSON.</summary>
    public ReadOnlyMemory<byte> Patch { get; init; }

    /// <summary>Who owns the fields that the write sets; if empty, the program, by its name.</summary>
    public string FieldManager { get; init; } = "";

    /// <summary>A server-side apply takes over the fields of other managers instead of failing.</summary>
    public bool Force { get; init; }

    /// <summary>The kind of the response, if it is not that of the path: a Scale, for example.</summary>
    public KindDescription? Answer { get; init; }

    /// <summary>The server checks the write and responds, but stores nothing.</summary>
    public bool IsDryRun { get; init; }

    /// <summary>The server refuses the write if the term has ended; null if it does not matter.</summary>
    public Elections.LeaseTerm? Term { get; init; }

    /// <summary>Which objects a <see cref="ApiVerb.DeleteCollection"/> deletes.</summary>
    public ListOptions? Selection { get; init; }

    /// <summary>The caller reads at most the metadata of the response, so the rest need not be decoded.</summary>
    internal bool IgnoresResponse { get; init; }
}
