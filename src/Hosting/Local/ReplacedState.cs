using System.Globalization;
using Keelson.Base.Tasks;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Local;

/// <summary>
/// The store, keys and membership that a data directory had before a restore. They are set aside, not deleted: they may
/// have writes that the backup lacks. The node's pods and volumes, and the administrator's own files, stay in place.
/// </summary>
/// <remarks>
/// The exchange takes many renames. <see cref="HintFile.Replacing"/> lists them before the first, and its deletion
/// after the last is the moment at which the new state counts. Whoever finds that file puts the former state back.
/// </remarks>
internal sealed class ReplacedState(string directory, DateTimeOffset now)
{
    private const string NameFormat = "'replaced-'yyyyMMdd-HHmmss.fff";
    private const string Former = "former";
    private const string New = "new";

    /// <summary>Exists only if something was set aside.</summary>
    public string Folder { get; } =
        Path.Combine(directory, now.ToString(NameFormat, CultureInfo.InvariantCulture));

    /// <summary>Whether the new state is in place. A failure after that moment undoes nothing.</summary>
    public bool IsDone { get; private set; }

    /// <summary>Whether a restore has given a folder its name.</summary>
    public static bool IsFolder(string path) => DateTime.TryParseExact(
        Path.GetFileName(path), NameFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    /// <summary>Where a new state is built. Nothing in it is the only copy of anything.</summary>
    public static string WorkIn(string directory) => Path.Combine(directory, SnapshotRestore.PartialSuffix);

    /// <summary>Every entry of this folder moves into the data directory.</summary>
    public static string StageIn(string directory) => Path.Combine(WorkIn(directory), New);

    public static void RemoveWork(string directory)
    {
        if (Directory.Exists(WorkIn(directory)))
        {
            Directory.Delete(WorkIn(directory), recursive: true);
        }
    }

    /// <summary>Puts the former state back if an exchange was interrupted. Call it before reading the state.</summary>
    /// <exception cref="IOException">The exchange is still running, or the former state is gone.</exception>
    public static void UndoInterrupted(string directory, Action<string> warn)
    {
        if (HintFile.Replacing.IsIn(directory))
        {
            using FileStream held = MachineDirectory.Hold(directory);
            Undo(directory);
            warn($"a restore or a rejoin was interrupted, so {directory} has its former state again. "
                + "Repeat that command if you still want it");
        }
    }

    /// <exception cref="IOException">The directory has parts of two states.</exception>
    public static void RequireWhole(string directory)
    {
        if (HintFile.Replacing.IsIn(directory))
        {
            string command = HintFile.SetUp.IsIn(directory) ? "`keelson setup`" : "the machine's next start";
            throw new IOException(
                $"a restore or a rejoin has not finished exchanging the state in {directory}. If it no longer runs, "
                + $"repeat its command. Otherwise {command} puts the former state back");
        }
    }

    /// <summary>
    /// Sets the old state aside and moves the staged entries in. A failure undoes both. The caller holds the directory.
    /// </summary>
    public void Exchange()
    {
        RequireWhole(directory);
        try
        {
            foreach (Action step in ListSteps())
            {
                step();
            }
        }
        catch
        {
            Undo(directory);
            throw;
        }
    }

    /// <summary>The power may fail after any of these steps.</summary>
    public IEnumerable<Action> ListSteps()
    {
        string stage = StageIn(directory);
        string[] staged = [.. Directory.GetFileSystemEntries(stage).Select(static path => Path.GetFileName(path))];
        string[] membership =
        [
            "store", "pki", Path.GetFileName(MachineFile.PathIn(directory)), "admin.kubeconfig", OwnFiles.StorePeers,
            "node.kubeconfig", OwnFiles.NodeCertificate, .. HintFile.OfMembership.Select(static hint => hint.Name),
        ];
        ILookup<bool, string> present = membership.Union(staged).Where(name => Path.Exists(In(name)))
            .ToLookup(name => Directory.Exists(In(name)) && !Directory.EnumerateFileSystemEntries(In(name)).Any());
        string[] former = [.. present[false]];
        yield return () =>
        {
            Array.ForEach(
                Directory.GetDirectories(stage, "*", SearchOption.AllDirectories), DurableFiles.SyncDirectory);
            HintFile.Replacing.Write(directory,
            [
                Path.GetFileName(Folder), .. former.Select(static name => $"{Former} {name}"),
                .. staged.Select(static name => $"{New} {name}"),
            ]);
            DurableFiles.SyncDirectory(directory);
        };
        foreach (string empty in present[true])
        {
            yield return () => Directory.Delete(In(empty));
        }

        foreach (string name in former)
        {
            yield return () => Move(In(name), Path.Combine(Folder, Path.GetFileName(name)));
        }

        foreach (string name in staged)
        {
            yield return () => Move(Path.Combine(stage, name), In(name));
        }

        yield return () =>
        {
            File.Delete(HintFile.Replacing.PathIn(directory));
            IsDone = true;
            DurableFiles.SyncDirectory(directory);
        };
        yield return () => RemoveWork(directory);
    }

    /// <summary>The power may fail after any of these steps too. The next attempt then finds what is left.</summary>
    public static IEnumerable<Action> ListUndoSteps(string directory)
    {
        string record = HintFile.Replacing.PathIn(directory);
        if (File.ReadAllLines(record) is not [var folder, .. var lines] || !IsFolder(folder))
        {
            throw new IOException($"{record} is damaged: delete it, and restore a backup before the machine starts");
        }

        ILookup<string, string> names = lines.Select(static line => line.Split(' ', 2))
            .ToLookup(static words => words[0], static words => words[^1]);
        foreach (string name in names[Former].Union(names[New]))
        {
            string place = Path.Combine(directory, name);
            string aside = Path.Combine(directory, folder, Path.GetFileName(name));
            bool wasThere = names[Former].Contains(name);
            bool isAside = wasThere && Path.Exists(aside);
            if (Path.Exists(place) && (isAside || !wasThere))
            {
                string discarded = Path.Combine(WorkIn(directory), $"{Guid.NewGuid()}");
                yield return () => Move(place, discarded);
            }

            if (isAside)
            {
                yield return () => Move(aside, place);
            }
            else if (wasThere && !Path.Exists(place))
            {
                throw new IOException(
                    $"an interrupted restore or rejoin has moved {place} to {aside}, where it is no longer: put it "
                    + $"back, or delete {record} and restore a backup before the machine starts");
            }
        }

        yield return () => OwnFiles.DeleteIfEmpty(Path.Combine(directory, folder));
        yield return () => RemoveWork(directory);
        yield return () =>
        {
            File.Delete(record);
            DurableFiles.SyncDirectory(directory);
        };
    }

    private static void Undo(string directory)
    {
        foreach (Action step in HintFile.Replacing.IsIn(directory) ? ListUndoSteps(directory) : [])
        {
            step();
        }
    }

    private static void Move(string from, string to)
    {
        string folder = Path.GetDirectoryName(to)!;
        if (!Directory.Exists(folder))
        {
            PrivateFiles.CreateDirectory(folder);
            DurableFiles.SyncName(folder);
        }

        Directory.Move(from, to);
        DurableFiles.SyncDirectory(folder);
        DurableFiles.SyncName(from);
    }

    private string In(string name) => Path.Combine(directory, name);
}
