using Keelson.Store;
using Microsoft.Data.Sqlite;

namespace Keelson.Embedding.Tests.Moving;

/// <summary>The code that docs/embedding/moving.md shows to users of a key table in SQLite.</summary>
internal static class FromSqlite
{
    public static async Task CopyAsync(SqliteConnection old, IKeelsonStore store)
    {
        await store.ImportAsync(ReadRows(old));
    }

    private static IEnumerable<KeyValuePair<Bytes, Bytes>> ReadRows(SqliteConnection old)
    {
        using SqliteCommand select = old.CreateCommand();
        select.CommandText = "SELECT key, value FROM settings";
        using SqliteDataReader rows = select.ExecuteReader();
        while (rows.Read())
        {
            yield return new(rows.GetString(0), rows.GetFieldValue<byte[]>(1));
        }
    }
}
