using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Isolation;

/// <summary>
/// Gives each pod with <c>hostUsers: false</c> a range of host user IDs that no other pod has. The choice is a file
/// among the pod's, so it survives the agent and goes with the pod (kubernetes, pkg/kubelet/userns/userns_manager.go).
/// </summary>
internal sealed class UserNamespaces(NodeSettings settings)
{
    private readonly Lock _gate = new();

    /// <returns>The first of the pod's users. Those below 65,536 are the node's own.</returns>
    public uint Take(string podUid)
    {
        if (!settings.KeepsFiles)
        {
            // A node without files runs no real containers.
            return PodNamespaces.UserCount;
        }

        lock (_gate)
        {
            var own = new PodFolder(settings.DataDirectory, podUid);
            if (Read(own) is { } known)
            {
                return known;
            }

            HashSet<uint?> taken = [.. PodFolder.All(settings.DataDirectory).Select(Read)];
            uint first = PodNamespaces.UserCount;
            while (taken.Contains(first))
            {
                first += PodNamespaces.UserCount;
            }

            own.Create();
            File.WriteAllText(own.Users, first.ToString(CultureInfo.InvariantCulture));
            return first;
        }
    }

    private static uint? Read(PodFolder folder) =>
        File.Exists(folder.Users)
        && uint.TryParse(File.ReadAllText(folder.Users), CultureInfo.InvariantCulture, out uint first) ? first : null;
}
