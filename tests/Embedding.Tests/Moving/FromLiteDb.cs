using Keelson.Store;
using LiteDatabase = LiteDB.LiteDatabase;

namespace Keelson.Embedding.Tests.Moving;

/// <summary>The code that docs/embedding/moving.md shows to users of LiteDB.</summary>
internal static class FromLiteDb
{
    public static async Task CopyAsync(LiteDatabase old, IKeelsonStore store)
    {
        old.UtcDate = true;
        StoreCollection<Ship> ships = store.GetCollection<Ship>("ships/");
        await ships.LoadAsync(old.GetCollection<Ship>("ships").FindAll().ToList(), ship => ship.Id);
    }
}
