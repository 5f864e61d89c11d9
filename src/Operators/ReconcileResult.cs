namespace Keelson.Operators;

/// <summary>Says when an object needs attention again, even if nothing changes.</summary>
public readonly record struct ReconcileResult
{
    private ReconcileResult(TimeSpan delay) => Delay = delay;

    /// <summary>The object is not reconciled again until something changes.</summary>
    public static ReconcileResult Done => default;

    /// <summary>Null for <see cref="Done"/>.</summary>
    public TimeSpan? Delay { get; }

    /// <summary>After this time at the latest; at once if it is zero or negative.</summary>
    public static ReconcileResult RequeueAfter(TimeSpan delay) => new(delay);
}
