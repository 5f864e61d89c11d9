namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>Resources, and the providers that they share.</summary>
internal sealed class ResourceProviders
{
    public string[]? Resources { get; set; }

    /// <summary>The first one encrypts; all of them can decrypt.</summary>
    public ProviderChoice[]? Providers { get; set; }

    /// <param name="earlier">The resources of earlier entries; gets this one's.</param>
    /// <param name="plugins">Likewise the names of plugins.</param>
    public IEnumerable<string> FindErrors(HashSet<ResourceName> earlier, HashSet<string> plugins)
    {
        List<string> errors =
        [
            .. from item in (Resources ?? []).Index()
               let error = ResourceName.FindError(item.Item) ?? FindMask(ResourceName.Parse(item.Item), earlier)
               where error is not null
               select $".resources[{item.Index}]: {error}",
            .. FindOverlap() is { } overlap ? [$".resources: {overlap}"] : Array.Empty<string>(),
            .. EncryptionConfiguration.Validate(".providers", Providers, provider => provider.FindErrors(plugins)),
        ];
        earlier.UnionWith(Names());
        return errors;
    }

    private static string? FindMask(ResourceName name, HashSet<ResourceName> earlier) => name.Wildcards
        .Where(earlier.Contains).Select(static rule => $"it is masked by earlier rule \"{rule}\"").FirstOrDefault();

    private ResourceName[] Names() => [.. (Resources ?? []).OfType<string>().Select(ResourceName.Parse)];

    private string? FindOverlap()
    {
        ResourceName[] names = Names();
        return Resources is null or [] ? "at least one is required"
            : names.Distinct().Count() < names.Length ? "the same resource cannot be specified multiple times"
            : names.Any(name => name.Wildcards.Any(wider => wider != name && names.Contains(wider)))
                ? "using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed as "
                    + "they will be masked"
            : null;
    }
}
