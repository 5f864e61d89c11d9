using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>
/// The part of a controller that differs from the others. It says in its constructor which objects concern it
/// (<see cref="Watches"/>), and then plans for one object at a time; <see cref="ControllerLoop"/> does the rest.
/// </summary>
internal interface IController
{
    /// <summary>Who its events are from; null for the name of its service account.</summary>
    string? EventSource => null;

    /// <summary>
    /// Runs before each plan, for a controller that needs answers that no cache has: metrics, or what a cloud says.
    /// Nothing else is done for the same key until the plan is carried out.
    /// </summary>
    ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation) => default;

    /// <param name="key">An object that something has happened to; it may be gone.</param>
    /// <param name="now">The current time.</param>
    Plan PlanFor(ObjectKey key, Moment now);
}
