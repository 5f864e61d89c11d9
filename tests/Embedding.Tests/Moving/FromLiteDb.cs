using Keelson.Store;
using LiteDatabase = LiteDB.LiteDatabase;

namespace Keelson.Embedding.Tests.Moving;

/// <summary>The code that docs/embedding-moving.md shows to users of LiteDB.</summary>
internal static class FromLiteDb
{
    public static async Task CopyAsync(LiteDatabase old, IKeelsonStore store)
    {
        StoreCollection<Ship> ships = store.GetCollection<Ship>("ships/");
        foreach (Ship[] some in old.GetCollection<Ship>("ships").FindAll().Chunk(1000))
        {
            // Writes that wait together share one sync of the disk.
            await Task.WhenAll(some.Select(ship => ships.PutAsync(ship.Id, ship).AsTask()));
        }
    }
}
