using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Installation;

/// <summary>Finds a node's <see cref="StrandedVolumes"/> before it leaves, and refuses or names them.</summary>
internal static class VolumeCheck
{
    /// <param name="abandons">Whether the user has accepted that claims lose their volumes.</param>
    /// <exception cref="IOException">Claims need the node.</exception>
    public static async Task RunAsync(ApiClient admin, Node node, bool abandons, TextWriter output)
    {
        // The claims are read last, so that a new claim's volume does not pass for a deleted one's.
        var stranded = StrandedVolumes.Of(
            node,
            (await admin.ListAsync<Node>()).Items,
            (await admin.ListAsync<PersistentVolume>()).Items,
            (await admin.ListAsync<PersistentVolumeClaim>()).Items);
        if (!abandons && stranded.Refusal is { } refusal)
        {
            throw new IOException(refusal);
        }

        if (stranded.Notice.Length > 0)
        {
            await output.WriteLineAsync(stranded.Notice);
        }
    }
}
