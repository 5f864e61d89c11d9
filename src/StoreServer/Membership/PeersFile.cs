using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Snapshots;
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
internal sealed class PeersFile(string directory, ILogger logger)
{
    private string _written = TextOf(Read(directory));

    /// <summary>The file is only a hint, so a damaged line is skipped.</summary>
    public static IReadOnlyList<Peer> Read(string directory) =>
    [
        .. from line in File.Exists(PathIn(directory)) ? File.ReadAllLines(PathIn(directory)) : []
           let words = line.Split(' ')
           let id = ulong.TryParse(words[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture, out ulong value)
               ? value
               : 0
           let urls = PeerUrls.Parse(words[1..])
           where id != 0 && urls is not null
           select new Peer(new MemberId(id), urls),
    ];

    /// <summary>Durable when it returns. Not for several threads at once.</summary>
    public void Keep(IEnumerable<Peer> peers)
    {
        string text = TextOf(peers);
        try
        {
            if (text != _written)
            {
                PrivateFiles.Write(PathIn(directory), text);
                SnapshotRestore.Sync(directory);
                _written = text;
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            logger.LogWarnings(
                [$"the addresses of the members could not be kept for the next start: {exception.Message}"]);
        }
    }

    private static string PathIn(string directory) => Path.Combine(directory, "peers");

    private static string TextOf(IEnumerable<Peer> peers) => string.Concat(
        peers.OrderBy(static peer => peer.Id.Value).Select(
            static peer => $"{peer.Id} {string.Join(' ', peer.Urls)}\n"));
}
