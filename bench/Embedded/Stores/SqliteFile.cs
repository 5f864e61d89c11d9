using Microsoft.Data.Sqlite;

namespace Keelson.Bench.Embedded.Stores;

/// <summary>Opens SQLite as durably as the other stores are: its write-ahead log is synced at each commit.</summary>
internal static class SqliteFile
{
    /// <param name="setup">Statements that run first, such as those that create tables.</param>
    public static SqliteConnection Open(string folder, string setup)
    {
        Directory.CreateDirectory(folder);
        var connection = new SqliteConnection($"Data Source={Path.Combine(folder, "store.db")};Pooling=False");
        connection.Open();
        using SqliteCommand command = connection.CreateCommand();
        command.CommandText = $"PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; {setup}";
        command.ExecuteNonQuery();
        return connection;
    }
}
