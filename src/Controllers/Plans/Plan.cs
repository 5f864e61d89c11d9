namespace Keelson.Controllers.Plans;

/// <summary>What a controller does next about an object. A value: nothing happens before it is carried out.</summary>
internal sealed record Plan
{
    public static Plan Nothing { get; } = new();

    /// <summary>In order; consecutive writes of the same type to one kind may run concurrently.</summary>
    public IReadOnlyList<Write> Writes { get; init; } = [];

    /// <summary>Events that do not depend on a write.</summary>
    public IReadOnlyList<PlannedEvent> Events { get; init; } = [];

    /// <summary>When to plan again although no object has changed; null for never.</summary>
    public TimeSpan? RequeueAfter { get; init; }

    /// <summary>
    /// How many objects were read for it, if that can be thousands. Changes are then batched, so that each does not
    /// cost a whole plan.
    /// </summary>
    public int Size { get; init; }

    /// <summary>If there is a query, the plan that follows from its result replaces this plan.</summary>
    public ServerQuery? Query { get; init; }

    /// <summary>
    /// What to do if the server refuses a write or the query: usually a condition that says why. Of several refusals it
    /// gets the first.
    /// </summary>
    public Func<ApiException, Plan>? WhenRefused { get; init; }
}
