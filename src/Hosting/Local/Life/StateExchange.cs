using System.Globalization;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Local.Life;

/// <summary>
/// Gives a data directory another store, other keys and another record. The former ones are set aside, not deleted:
/// they may have writes that a backup lacks. The node's pods and volumes, and the administrator's files, stay in place.
/// </summary>
/// <remarks>
/// That takes many renames. The record lists them before the first, and its replacement after the last is the moment
/// at which the new state counts. Whoever finds the list puts the former state back.
/// </remarks>
internal sealed class StateExchange(MachineLife life)
{
    /// <summary>Where a new state is built. Nothing in it is the only copy of anything.</summary>
    public const string Work = SnapshotRestore.PartialSuffix;

    private const string NameFormat = "'replaced-'yyyyMMdd-HHmmss.fff";

    private static readonly string[] OfCluster =
    [
        "store", "pki", "admin.kubeconfig", OwnFiles.StorePeers, "node.kubeconfig", OwnFiles.NodeCertificate,
        .. HintFile.OfMembership.Select(static hint => hint.Name),
    ];

    /// <summary>Every entry of this folder moves into the data directory.</summary>
    public static string Stage { get; } = Path.Combine(Work, "new");

    private IMachineFiles Files => life.Files;

    /// <summary>Whether an exchange has given a folder its name.</summary>
    public static bool IsFolder(string path) => DateTime.TryParseExact(
        Path.GetFileName(path), NameFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    /// <summary>A failure before the new record is written undoes all. The caller holds the directory.</summary>
    /// <param name="next">Makes the new record from the part of the former one that outlasts its cluster.</param>
    /// <returns>The folder with the former store and keys; null if there were none.</returns>
    public string? Run(Func<MachineRecord, MachineRecord> next, DateTimeOffset now)
    {
        MachineRecord before = life.TryRead() ?? MachineRecord.Empty;
        string[] staged = Files.List(Stage) ?? [];
        string[] present = [.. OfCluster.Union(staged).Where(Files.Exists)];
        var plan = new ExchangePlan(
            now.ToString(NameFormat, CultureInfo.InvariantCulture),
            Array.FindAll(present, path => Files.List(path) is not []),
            staged,
            Files.Read(RecordFile.Name));
        try
        {
            Files.SyncTree(Work);
            RecordFile.Write(Files, before with { Exchange = plan });
            MoveAll(plan, empty: present.Except(plan.Former));
            RecordFile.Write(Files, next(before.WithoutCluster()));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Undo();
            throw;
        }

        Files.DeleteTree(Work);
        return plan.Former.Any(static path => path is "store" or "pki") ? Files.PathOf(plan.Folder) : null;
    }

    /// <summary>Does nothing unless an exchange is under way. The caller holds the directory.</summary>
    /// <exception cref="IOException">A part of the former state is gone.</exception>
    public void Undo()
    {
        if (life.TryRead()?.Exchange is not { } plan)
        {
            return;
        }

        foreach ((int number, string path) in plan.Former.Union(plan.New).Index())
        {
            bool wasThere = plan.Former.Contains(path);
            bool isAside = wasThere && Files.Exists(AsideOf(plan, path));
            if (wasThere && !isAside && !Files.Exists(path))
            {
                throw new IOException(
                    $"an interrupted restore or rejoin has moved {Files.PathOf(path)} to "
                    + $"{Files.PathOf(AsideOf(plan, path))}, where it is no longer: put it back, or run "
                    + "`keelson leave --force` and restore a backup");
            }

            if (Files.Exists(path) && (isAside || !wasThere))
            {
                Files.Move(path, Path.Combine(Work, $"undone-{number}"));
            }

            if (isAside)
            {
                Files.Move(AsideOf(plan, path), path);
            }
        }

        Files.Delete(AsideOf(plan, RecordFile.Name));
        Files.Delete(plan.Folder);
        Files.DeleteTree(Work);
        if (plan.FormerRecord is { } text)
        {
            Files.Write(RecordFile.Name, text);
        }
        else
        {
            Files.Delete(RecordFile.Name);
        }
    }

    private static string AsideOf(ExchangePlan plan, string path) => Path.Combine(plan.Folder, Path.GetFileName(path));

    private void MoveAll(ExchangePlan plan, IEnumerable<string> empty)
    {
        foreach (string folder in empty)
        {
            Files.Delete(folder);
        }

        foreach (string path in plan.Former)
        {
            Files.Move(path, AsideOf(plan, path));
        }

        if (plan is { FormerRecord: { } text, Former.Count: > 0 })
        {
            Files.Write(AsideOf(plan, RecordFile.Name), text);
        }

        foreach (string name in plan.New)
        {
            Files.Move(Path.Combine(Stage, name), name);
        }
    }
}
