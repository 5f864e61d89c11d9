using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Base.Tasks;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The last known peer URLs of the other members: one line each, with the id in hex and then its URLs. The state has
/// them too, but after a crash only as of its checkpoint, and the rest of the log is applied only once there is a
/// leader. If all members crashed soon after one was added, none would know where the others are, and no leader could
/// ever be elected.
/// </summary>
/// <param name="start">The first value of <see cref="Members"/>.</param>
/// <param name="copy">See <see cref="Options.StoreServerOptions.PeersCopy"/>.</param>
internal sealed class PeersFile(IMemberNotes notes, IReadOnlyList<Peer> start, ILogger logger, string? copy = null)
{
    public const string FileName = "peers";

    private string[]? _written;

    /// <summary>The other members that may have data, also while no state says who they are. Any thread.</summary>
    public IReadOnlyList<MemberId> Members { get; set; } = [.. start.Select(static peer => peer.Id)];

    public static bool Exists(string directory) => File.Exists(PathIn(directory));

    public static IReadOnlyList<Peer> Read(string directory) => ReadFile(PathIn(directory));

    public static IReadOnlyList<Peer> Read(IMemberNotes notes) => Parse(notes.Read(FileName) ?? []);

    public static IReadOnlyList<Peer> ReadFile(string? path) =>
        Parse(File.Exists(path) ? BusyFiles.Retry(() => File.ReadAllLines(path)) : []);

    public static string[] LinesOf(IEnumerable<Peer> peers) =>
        [.. from peer in peers orderby peer.Id.Value select $"{peer.Id} {string.Join(' ', peer.Urls)}"];

    /// <summary>The file is only a hint, so a damaged line is skipped.</summary>
    private static Peer[] Parse(string[] lines) =>
    [
        .. from line in lines
           let words = line.Split(' ')
           let id = ulong.TryParse(words[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong value)
               ? value
               : 0
           let urls = PeerUrls.Parse(words[1..])
           where id != 0 && urls is not null
           select new Peer(new MemberId(id), urls),
    ];

    /// <summary>Writes the peers durably. Not for several threads at once.</summary>
    public void Keep(IReadOnlyList<Peer> peers)
    {
        string[] lines = LinesOf(peers);
        try
        {
            if (_written is null || !lines.SequenceEqual(_written))
            {
                WriteIfChanged(notes, FileName, lines);
                if (copy is not null)
                {
                    WriteIfChanged(new FolderNotes(Path.GetDirectoryName(copy)!), Path.GetFileName(copy), lines);
                }

                _written = lines;
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            logger.LogWarnings(
                [$"the addresses of the members could not be kept for the next start: {exception.Message}"]);
        }
    }

    /// <summary>Like <see cref="Keep"/>, for files that may have changed since they were written.</summary>
    public void Mend(IReadOnlyList<Peer> peers)
    {
        _written = null;
        Keep(peers);
    }

    private static void WriteIfChanged(IMemberNotes folder, string name, string[] lines)
    {
        if (!LinesOf(Parse(folder.Read(name) ?? [])).SequenceEqual(lines))
        {
            folder.Write(name, lines);
        }
    }

    private static string PathIn(string directory) => Path.Combine(directory, FileName);
}
