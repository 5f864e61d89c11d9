using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>
/// The part of a controller that differs from the others. It says in its constructor which objects concern it
/// (<see cref="Watches"/>), and then plans for one object at a time; <see cref="ControllerLoop"/> does the rest.
/// </summary>
/// <remarks>
/// What a plan may rely on:
/// <list type="bullet">
/// <item>One key is never planned or carried out twice at a time. Different keys are, on several threads.</item>
/// <item>The caches that it watches show the writes of the previous plan for this key. Those of others may be missing:
/// a write on an outdated object conflicts, and <see cref="Write.Confirm"/> asks the server.</item>
/// <item>Writes are made in order, except that adjacent ones of the same type and kind may run at the same time
/// (<see cref="Batches"/>). They are no transaction: if one fails, or the program ends, later batches are dropped, and
/// the next plan must go on from whichever writes succeeded. Writes that must not wait for each other need different
/// groups (<see cref="Write.Group"/>).</item>
/// <item>After a conflict, a refusal, a broken connection or an exception the key is planned again, after a delay.
/// </item>
/// </list>
/// It does not learn what has changed, may be called when nothing has, and must not change cached objects.
/// </remarks>
internal interface IController
{
    /// <summary>Who its events are from; null for the name of its service account.</summary>
    string? EventSource => null;

    /// <summary>
    /// Runs before each plan, for a controller that needs data that no cache has: metrics, or what a cloud says.
    /// Nothing else is done for the same key until the plan is carried out.
    /// </summary>
    ValueTask MeasureAsync(ObjectKey key, ApiClient client, CancellationToken cancellation) => default;

    /// <param name="key">An object that something has happened to; it may be gone.</param>
    Plan PlanFor(ObjectKey key, Moment now);
}
