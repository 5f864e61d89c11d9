namespace Keelson.NodeAgent.Configs;

/// <summary>Names of resources for huge pages (kubernetes, pkg/apis/core/v1/helper/helpers.go).</summary>
internal static class HugePages
{
    private const string Prefix = "hugepages-";

    public static string ResourceOf(long pageBytes) => Prefix + Quantity.Of(pageBytes, QuantityFormat.BinarySI);

    /// <summary>In bytes; null for another resource.</summary>
    public static long? SizeOf(string resource) =>
        resource.StartsWith(Prefix, StringComparison.Ordinal) ? Quantity.Parse(resource[Prefix.Length..]).Value : null;

    /// <summary>As control groups name a size: 64KB, 2MB, 1GB.</summary>
    public static string KernelNameOf(long pageBytes) => Quantity.Of(pageBytes, QuantityFormat.BinarySI).ToString()
        .Replace('i', 'B');
}
