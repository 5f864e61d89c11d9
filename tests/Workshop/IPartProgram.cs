using Keelson.Base.Identity;

namespace Keelson.Workshop;

/// <summary>A running program of any edition. It notes what it observes in a <see cref="PartJournal"/>.</summary>
internal interface IPartProgram
{
    Edition Edition { get; }

    /// <summary>Makes a random call: a write, a transaction or a query.</summary>
    /// <param name="lease">Some writes get it.</param>
    Task CallAsync(PartDraws draws, LeaseId lease);

    /// <summary>Reads all pages of a query.</summary>
    Task QueryAsync(PartQuery query, int pageSize);

    /// <summary>Tries to give an item a unique key.</summary>
    Task ClaimAsync(string name, int number);

    Task MigrateAsync();

    Task DropIndexAsync(string name);

    /// <summary>Notes each state of a view until it is cancelled.</summary>
    /// <param name="shown">Gets each state, as a test of whether that is the answer at a revision.</param>
    Task FollowAsync(PartQuery query, Action<Func<PartHistory, long, bool>> shown, CancellationToken cancellation);
}
