using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// The node ports of all services, stored as a comma-separated list. They share one key, because a service can have
/// more ports than a transaction can have keys.
/// </summary>
/// <param name="Ports">A port appears once per service that has it; stored services may share one.</param>
/// <param name="Revision">The revision of the key's last change.</param>
/// <param name="AsOf">The revision of the store when it was read.</param>
internal sealed record NodePortList(IReadOnlyList<int> Ports, Revision Revision, Revision AsOf)
{
    private static readonly byte[] Key = "/registry/nodeports"u8.ToArray();

    public static async ValueTask<ApiResult<NodePortList>> ReadAsync(
        ObjectStorage storage, CancellationToken cancellation)
    {
        ApiResult<RangeReply> read = await storage.ReadAsync(new RangeCommand(KeyBounds.Single(Key)), cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        return found.Values is [var stored]
            ? new NodePortList(Parse(stored.Value.Span), stored.ModRevision, found.Header.Revision)
            : new NodePortList([], default, found.Header.Revision);
    }

    /// <summary>The write that makes these the ports, unless the list has changed since it was read.</summary>
    public ObjectWrite Replace(IEnumerable<int> ports) =>
        new(Key, Revision, Encoding.ASCII.GetBytes(string.Join(',', ports.Order())));

    /// <summary>The write for the change of one service; null if another has one of its new ports.</summary>
    public ObjectWrite? Change(IReadOnlySet<int> before, IReadOnlySet<int> after)
    {
        HashSet<int> added = [.. after.Except(before)];
        HashSet<int> returned = [.. before.Except(after)];
        // A port that two services name is listed twice; removing it from the set drops only one entry.
        return added.Overlaps(Ports) ? null : Replace([.. Ports.Where(port => !returned.Remove(port)), .. added]);
    }

    private static List<int> Parse(ReadOnlySpan<byte> text)
    {
        List<int> ports = [];
        foreach (Range part in text.Split((byte)','))
        {
            if (int.TryParse(text[part], CultureInfo.InvariantCulture, out int port))
            {
                ports.Add(port);
            }
        }

        return ports;
    }
}
