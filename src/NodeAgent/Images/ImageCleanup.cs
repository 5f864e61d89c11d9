using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Resources;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Images;

/// <summary>Removes unused images before the disk is full.</summary>
/// <param name="listPods">The node's pods.</param>
internal sealed class ImageCleanup(AgentContext agent, Func<IEnumerable<Pod>> listPods)
{
    /// <summary>The status warns of a failure until the next check, also if the runtime is back.</summary>
    private static readonly TimeSpan RetryMax = TimeSpan.FromSeconds(30);

    private Dictionary<string, ImageAge> _ages = new(StringComparer.Ordinal);

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (agent.Settings.ImageHighPercent is > 0 and <= 100)
        {
            // A check logs again what still fails.
            agent.Logger.Recovered(nameof(NodeLogMessages.ImageCleanupFailed));
            TimeSpan pause = agent.Settings.ImageCheckPeriod;
            try
            {
                await CheckAsync(cancellation);
            }
            catch (Exception exception) when (exception is RuntimeException or IOException)
            {
                agent.Logger.ImageCleanupFailed(agent.NodeName, exception.Message);
                pause = TimeSpan.FromTicks(Math.Min(pause.Ticks, RetryMax.Ticks));
            }

            await Task.Delay(pause, agent.Time, cancellation);
        }
    }

    /// <returns>How many bytes were freed.</returns>
    public async Task<long> RemoveUnusedAsync(long wanted, CancellationToken cancellation)
    {
        DateTimeOffset now = agent.Clock.Now;
        IReadOnlyList<RuntimeImage> images = await agent.Runtime.ListImagesAsync(cancellation);
        IReadOnlyList<RuntimeContainer> containers = await agent.Runtime.ListContainersAsync("", cancellation);
        // The runtime does not list the images that containers have as volumes.
        IEnumerable<string> mounted = listPods().SelectMany(static pod => pod.Spec.Volumes ?? [])
            .Select(static volume => volume.Image?.Reference ?? "").Where(ImageNames.IsValid);
        // An autonomous node may be unable to pull an image again whose containers are gone.
        IEnumerable<string> named = (agent.LocalPods is null ? [] : listPods())
            .SelectMany(static pod => ContainerRules.AllOf(pod.Spec))
            .Select(static container => container.Image).Where(ImageNames.IsValid);
        RuntimeImage?[] kept = await Task.WhenAll(
            mounted.Union(named).Union(agent.Settings.KeptImages)
                .Select(name => agent.Runtime.ImageStatusAsync(name, cancellation)));
        HashSet<string> used =
            [.. containers.Select(static container => container.ImageRef), .. kept.Select(image => image?.Id ?? "")];
        _ages = ImagePlan.Observe(_ages, images, used, now);
        long freed = 0;
        foreach (RuntimeImage image in ImagePlan.Choose(images, _ages, agent.Settings.ImageAgeLeast, now)
            .TakeWhile(_ => freed < wanted))
        {
            try
            {
                await agent.Runtime.RemoveImageAsync(image.Id, cancellation);
                freed += image.Size;
            }
            catch (RuntimeException exception)
            {
                // Go on: the same image comes first next time, and would hold up all other images and every eviction.
                agent.Logger.ImageCleanupFailed(agent.NodeName, exception.Message);
            }
        }

        return freed;
    }

    private async Task CheckAsync(CancellationToken cancellation)
    {
        string folder = await agent.Runtime.ImageFolderAsync(cancellation);
        if (folder.Length == 0 || !Directory.Exists(folder))
        {
            return;
        }

        (_, long available, long capacity) = NodeResources.ReadDisk(EvictionThreshold.ImageDisk, folder);
        long used = 100 - (available * 100 / capacity);
        long wanted = used < agent.Settings.ImageHighPercent ? 0
            : (capacity / 100 * (100 - agent.Settings.ImageLowPercent)) - available;
        // Also without a need, to learn which images are used.
        long freed = await RemoveUnusedAsync(wanted, cancellation);
        if (freed < wanted)
        {
            string share = string.Create(CultureInfo.InvariantCulture, $"{used}% of {capacity >> 30} GiB");
            string gain = freed.ToString(CultureInfo.InvariantCulture);
            agent.Events.OfNode(
                agent.NodeName,
                "FreeDiskSpaceFailed",
                $"Insufficient free disk space on the node's image filesystem ({share} used). Failed to free "
                + $"sufficient space by deleting unused images (freed {gain} bytes). Investigate disk usage, as it "
                + "could be used by active images, logs, volumes, or other data.");
        }
    }
}
