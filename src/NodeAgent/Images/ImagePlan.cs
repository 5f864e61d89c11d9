using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Images;

/// <summary>
/// Chooses the images that go when the disk is full: those that were not used for the longest time (kubernetes,
/// pkg/kubelet/images/image_gc_manager.go).
/// </summary>
internal static class ImagePlan
{
    /// <summary>Images in use were used now.</summary>
    /// <param name="before">What was known; images that are gone are forgotten.</param>
    /// <param name="images">On the node.</param>
    /// <param name="used">The ids of those that containers have.</param>
    public static Dictionary<string, ImageAge> Observe(
        IReadOnlyDictionary<string, ImageAge> before,
        IEnumerable<RuntimeImage> images,
        IReadOnlySet<string> used,
        DateTimeOffset now) => images.DistinctBy(static image => image.Id).ToDictionary(
            static image => image.Id,
            image =>
            {
                ImageAge age = before.TryGetValue(image.Id, out ImageAge known) ? known : new ImageAge(now, default);
                return used.Contains(image.Id) ? age with { LastUsed = now } : age;
            });

    /// <returns>In the order in which they go, until enough is free.</returns>
    /// <param name="images">On the node.</param>
    /// <param name="ages">As observed now.</param>
    /// <param name="ageMin">Younger ones may be about to be used.</param>
    /// <param name="now">The time of the observation.</param>
    public static IEnumerable<RuntimeImage> Choose(
        IEnumerable<RuntimeImage> images,
        IReadOnlyDictionary<string, ImageAge> ages,
        TimeSpan ageMin,
        DateTimeOffset now) => images
            .Where(image => !image.IsPinned && CanBePulled(image) && ages[image.Id] is var age
                && age.LastUsed < now && now - age.FirstSeen >= ageMin)
            .OrderBy(image => ages[image.Id].LastUsed).ThenBy(image => ages[image.Id].FirstSeen);

    /// <summary>
    /// A pull leaves the name REPOSITORY@DIGEST. An image without one, or with a tag in a repository without one, was
    /// built, imported or tagged here by somebody, and no registry may have it.
    /// </summary>
    private static bool CanBePulled(RuntimeImage image)
    {
        string[] pulled = [.. image.Names.Where(IsOfPull).Select(RegistryLogins.RepositoryOf)];
        return pulled.Length > 0 && image.Names.Select(RegistryLogins.RepositoryOf).All(pulled.Contains);
    }

    /// <summary>
    /// An import with <c>--digests</c> makes up the name import-DATE@DIGEST (containerd,
    /// cmd/ctr/commands/images/import.go).
    /// </summary>
    private static bool IsOfPull(string name) => name.Contains('@', StringComparison.Ordinal)
        && !RegistryLogins.RepositoryOf(name).Split('/')[^1].StartsWith("import-20", StringComparison.Ordinal);
}
