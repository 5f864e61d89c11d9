namespace Keelson.Chaos.Kubernetes;

/// <summary>A request and its response.</summary>
internal sealed record ObjectCall(ObjectVerb Verb, string Name)
{
    public string Master { get; init; } = "";

    /// <summary>What a creation or an update writes.</summary>
    public string Value { get; init; } = "";

    /// <summary>The version that an update or a deletion requires.</summary>
    public long Expected { get; init; }

    public TimeSpan Began { get; init; }

    /// <summary>When the response came, or the client gave up.</summary>
    public TimeSpan Ended { get; init; }

    public ObjectOutcome Outcome { get; init; }

    /// <summary>Why the outcome is unknown.</summary>
    public string Error { get; init; } = "";

    public IReadOnlyList<SeenObject> Objects { get; init; } = [];

    /// <summary>The version of a list.</summary>
    public long Version { get; init; }

    public bool MayHaveWritten =>
        Verb is not (ObjectVerb.Get or ObjectVerb.List) && Outcome is ObjectOutcome.Done or ObjectOutcome.Unknown;

    public override string ToString()
    {
        string request = $"{Verb} {Name}".TrimEnd() + (Value.Length > 0 ? $"={Value}" : "")
            + (Expected > 0 ? $" if at version {Expected}" : "");
        string response = Outcome == ObjectOutcome.Unknown ? $"no answer ({Error})"
            : Outcome != ObjectOutcome.Done || Verb == ObjectVerb.Delete ? $"{Outcome}"
            : (Verb == ObjectVerb.List ? $"version {Version}: " : "") + string.Join(", ", Objects);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{Began.TotalSeconds:0.000} to {Ended.TotalSeconds:0.000} s at {Master}: {request} -> {response}");
    }
}
